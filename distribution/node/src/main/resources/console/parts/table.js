/* SPDX-License-Identifier: Apache-2.0 */

import { NONE, number } from "../format.js";
import { html } from "../lib/preact.js";
import { refine, route } from "../route.js";

/**
 * A numeric column.
 * @template Row
 * @param {string} title
 * @param {(row: Row) => number | null | undefined} value
 * @param {string} [sort]
 * @returns {Column<Row>}
 */
export function figures(title, value, sort) {
  return { title, cell: (row) => number(value(row)), look: "figure", sort };
}

/**
 * The column of a row's buttons, of which any may be falsy.
 * @template Row
 * @param {(row: Row) => View} buttons
 * @returns {Column<Row>}
 */
export function actions(buttons) {
  const head = html`<span class="unseen">Actions</span>`;
  return { head, cell: (row) => html`<div class="row end">${buttons(row)}</div>`, look: "buttons" };
}

/** @param {Column<never>} column */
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

/**
 * @template Row
 * @param {Column<Row>} column
 * @param {Row} row
 */
function cellOf({ title, cell, look = "" }, row) {
  const value = cell(row) || (title ? NONE : "");
  const isNothing = value === "0" || value === "0 B" || value === NONE;
  return html`<td class="${look} ${isNothing ? "muted" : ""}" data-title=${title}>${value}</td>`;
}

/**
 * With `keyOf`, the focus stays in its row when rows are reordered.
 * @template Row
 * @param {Column<Row>[]} columns
 * @param {Row[]} rows
 * @param {{ keyOf?: (row: Row) => string, empty?: string }} [options]
 */
export function table(columns, rows, { keyOf, empty } = {}) {
  if (rows.length === 0) {
    return html`<p class="empty">${empty}</p>`;
  }
  const lines = rows.map((row) => html`<tr key=${keyOf?.(row)}>${columns.map((column) => cellOf(column, row))}</tr>`);
  // The table can scroll, which the keyboard can do only while it has the focus.
  return html`
    <div class="table" tabindex="0">
      <table>
        <thead><tr>${columns.map(header)}</tr></thead>
        <tbody>${lines}</tbody>
      </table>
    </div>`;
}
