/* SPDX-License-Identifier: Apache-2.0 */

import { NONE } from "../format.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { Problem } from "./notices.js";

export function Heading({ title, about, children }) {
  return html`
    <div class="row">
      <div class="grow"><h1>${title}</h1>${about && html`<p class="muted">${about}</p>`}</div>
      <div class="row">${children}</div>
    </div>`;
}

export function Card({ title, children }) {
  return html`<section class="card stack">${title && html`<h2>${title}</h2>`}${children}</section>`;
}

/** Shows a query's loading or error state, and renders its data with the child function once available. */
export function Answered({ query: { data, error }, children }) {
  // An unreachable node is reported only once, at the top of the screen.
  const isTold = error?.status === 0 && data;
  const incomplete = html`<p class="notice warn" role="alert">A shard is unavailable, so this data is incomplete.</p>`;
  return html`
    <${Problem} error=${!isTold && error} />
    ${data?.unavailableShards && incomplete}
    ${data ? children(data) : !error && html`<p class="empty">Loading…</p>`}`;
}

/** A list of name-value pairs. */
export function Facts({ of, look = "facts" }) {
  const fact = ([name, value]) => html`<div><dt>${name}</dt><dd>${value === "" ? NONE : value}</dd></div>`;
  return html`<dl class=${look}>${Object.entries(of).map(fact)}</dl>`;
}

export function badge(text, tone = "") {
  return html`<span class="badge ${tone}">${text}</span>`;
}

export function topicLink(name) {
  return html`<a href=${link("topic", { name })}>${name}</a>`;
}

export function queueLink(name) {
  return name && html`<a href=${link("queue", { name })}>${name}</a>`;
}
