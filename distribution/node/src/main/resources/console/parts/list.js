/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html, useLayoutEffect, useRef } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { refine, route } from "../route.js";
import { answered, Card } from "./blocks.js";

const PAGE_ROWS = 50;
const TYPING_MILLIS = 200;

/**
 * Returns the search, sort and paging parameters from the URL.
 * @param {string} [prefix] Distinguishes a further list of a screen, which has no search.
 */
export function page(prefix = "") {
  const { [`${prefix}search`]: searchWord, [`${prefix}offset`]: offset, [`${prefix}sort`]: sort } = route().parameters;
  return { searchWord, offset: Number(offset) || 0, limit: PAGE_ROWS, sort };
}

/**
 * Queries a list that the server filters, sorts and paginates.
 * @template {keyof Responses} A
 * @param {A} action
 * @param {Arguments} [parameters]
 * @param {string} [prefix]
 */
export function useList(action, parameters, prefix) {
  return useQuery(action, { ...page(prefix), ...parameters });
}

/** @param {{ word?: string }} props */
function Search({ word = "" }) {
  const input = /** @type {{ current: HTMLInputElement }} */ (useRef());
  const timer = useRef(0);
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

/**
 * @param {number} total
 * @param {string} prefix
 */
function pager(total, prefix) {
  const { offset } = page(prefix);
  const end = Math.min(total, offset + PAGE_ROWS);
  const turn = (/** @type {number} */ by) => refine({ [`${prefix}offset`]: Math.max(0, offset + by) });
  return (
    (offset > 0 || end < total) &&
    html`
      <div class="row end">
        <span class="muted">${offset < end && `${number(offset + 1)}–${number(end)} of ${number(total)}`}</span>
        <button disabled=${offset === 0} onClick=${() => turn(-PAGE_ROWS)}>Previous</button>
        <button disabled=${end === total} onClick=${() => turn(PAGE_ROWS)}>Next</button>
      </div>`
  );
}

/**
 * A card with a search, the view of one page, and pagination.
 * @template {{ totalCount: number }} T
 * @param {Query<T>} query
 * @param {(data: T) => View} view
 * @param {{ title?: string, prefix?: string }} [options]
 */
export function list(query, view, { title, prefix = "" } = {}) {
  const { searchWord, offset } = page(prefix);
  /** @param {T} data */
  const rows = (data) => html`
    ${(searchWord || offset) && offset >= data.totalCount ? html`<p class="empty">No results found.</p>` : view(data)}
    ${pager(data.totalCount, prefix)}`;
  return html`
    <${Card} title=${title}>
      ${!prefix && html`<${Search} word=${searchWord} />`}
      ${answered(query, rows)}
    <//>`;
}
