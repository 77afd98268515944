/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html, useLayoutEffect, useRef } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { refine, route } from "../route.js";
import { Answered, Card } from "./blocks.js";
import { Table } from "./table.js";

const PAGE_ROWS = 50;
const TYPING_MILLIS = 200;

/** Returns the search, sort and paging parameters from the URL. */
export function page() {
  const { search, offset, sort } = route().parameters;
  return { searchWord: search, offset: Number(offset) || 0, limit: PAGE_ROWS, sort };
}

/** Queries a list that the server filters, sorts and paginates. */
export function useList(action, parameters) {
  return useQuery(action, { ...page(), ...parameters });
}

function Search({ word = "" }) {
  const input = useRef();
  const timer = useRef();
  useLayoutEffect(() => () => clearTimeout(timer.current), []);
  useLayoutEffect(() => {
    if (document.activeElement !== input.current) {
      input.current.value = word;
    }
  }, [word]);
  const typed = () => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => refine({ search: input.current.value, offset: 0 }), TYPING_MILLIS);
  };
  return html`<input ref=${input} type="search" name="search" aria-label="Search" placeholder="Search ( / )"
    onInput=${typed} />`;
}

export function Pager({
  offset,
  limit = PAGE_ROWS,
  shown,
  total,
  more = offset + shown < total,
  onTurn = (to) => refine({ offset: to }),
}) {
  const range = `${number(offset + 1)}–${number(offset + shown)}${total ? ` of ${number(total)}` : ""}`;
  return (
    (offset > 0 || more) &&
    html`
      <div class="row end">
        <span class="muted">${shown > 0 && range}</span>
        <button disabled=${offset === 0} onClick=${() => onTurn(Math.max(0, offset - limit))}>Previous</button>
        <button disabled=${!more} onClick=${() => onTurn(offset + limit)}>Next</button>
      </div>`
  );
}

/** A table with search and pagination. Its rows come from the member `list` of the response. */
export function List({ title, query, list, empty, ...table }) {
  const { searchWord, offset } = page();
  const rows = (data) => html`
    <${Table} ...${table} rows=${data[list]} empty=${searchWord || offset ? "No results found." : empty} />
    <${Pager} offset=${offset} shown=${data[list].length} total=${data.totalCount} />`;
  return html`
    <${Card} title=${title}>
      <${Search} word=${searchWord} />
      <${Answered} query=${query}>${rows}<//>
    <//>`;
}
