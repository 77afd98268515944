/* SPDX-License-Identifier: Apache-2.0 */

import { NONE, number } from "../format.js";
import { html } from "../lib/preact.js";
import { refine, route } from "../route.js";

/** A numeric column. `sort` is the name of the server's sort key. */
export function figures(title, value, sort) {
  return { title, cell: (row) => number(value(row)), look: "figure", sort };
}

function header({ title, head = title, look, sort }) {
  if (!sort) {
    return html`<th scope="col" class=${look}>${head}</th>`;
  }
  const order = sort === "name" ? "ascending" : "descending";
  return html`
    <th scope="col" class=${look} aria-sort=${sort === (route().parameters.sort ?? "name") ? order : "none"}>
      <button class="plain" onClick=${() => refine({ sort, offset: 0 })}>${title}</button>
    </th>`;
}

function cellOf({ title, cell, look = "" }, row) {
  const value = cell(row) || (title ? NONE : "");
  const isNothing = ["0", "0 B", NONE].includes(value);
  return html`<td class="${look} ${isNothing ? "muted" : ""}" data-title=${title}>${value}</td>`;
}

/** Columns are { title, cell(row), look }. With `keyOf`, the focus stays in its row when rows are reordered. */
export function Table({ columns, rows, keyOf, empty }) {
  if (rows.length === 0) {
    return html`<p class="empty">${empty}</p>`;
  }
  const line = (row) => html`<tr key=${keyOf?.(row)}>${columns.map((column) => cellOf(column, row))}</tr>`;
  return html`
    <div class="table">
      <table>
        <thead><tr>${columns.map(header)}</tr></thead>
        <tbody>${rows.map(line)}</tbody>
      </table>
    </div>`;
}
