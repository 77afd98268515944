/* SPDX-License-Identifier: Apache-2.0 */

import { NONE, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { Problem } from "./notices.js";

/** @param {{ title: string, about?: View, children?: View }} props */
export function Heading({ title, about, children }) {
  return html`
    <div class="row">
      <div class="grow"><h1>${nameText(title)}</h1>${about && html`<p class="muted">${about}</p>`}</div>
      <div class="row">${children}</div>
    </div>`;
}

/** @param {{ children: View }} props */
export function NotFound({ children }) {
  return html`<${Heading} title="Not found" about=${children} />`;
}

/** @param {{ title?: View, children: View }} props */
export function Card({ title, children }) {
  return html`<section class="card stack">${title && html`<h2>${title}</h2>`}${children}</section>`;
}

/**
 * Returns the navigation of a screen's tabs, and the tab that the URL names. A tab may be falsy.
 * @param {string} screen
 * @param {Texts} parameters
 * @param {(Tab | false | "")[]} candidates
 * @returns {[View, Tab]}
 */
export function tabsOf(screen, { name, tab: id }, candidates) {
  const tabs = candidates.filter((tab) => tab !== false && tab !== "");
  const open = tabs.find((tab) => tab.id === id) ?? tabs[0];
  const entries = tabs.map(
    (tab) => html`<a href=${link(screen, { name, tab: tab.id })} aria-current=${tab === open}>${tab.title}</a>`,
  );
  const missing =
    id && id !== open.id && html`<p class="notice warn">The tab "${id}" is not available to you here.</p>`;
  return [html`<nav class="tabs" aria-label="Views">${entries}</nav>${missing}`, open];
}

/**
 * Shows a query's loading or error state, and renders its data once it is available.
 * @template T
 * @param {Query<T>} query
 * @param {(data: T) => View} view
 */
export function answered({ data, error }, view) {
  // An unreachable node is reported only once, at the top of the screen.
  const isTold = error?.status === 0 && data;
  const incomplete = html`<p class="notice warn" role="alert">A shard is unavailable, so this data is incomplete.</p>`;
  return html`
    <${Problem} error=${!isTold && error} />
    ${data && Object.hasOwn(data, "unavailableShards") && incomplete}
    ${data ? view(data) : !error && html`<p class="empty">Loading…</p>`}`;
}

/**
 * A list of name-value pairs. Those whose value is undefined are left out.
 * @param {{ of: Record<string, View>, look?: string }} props
 */
export function Facts({ of, look = "facts" }) {
  const facts = Object.entries(of).filter(([, value]) => value !== undefined);
  return html`
    <dl class=${look}>
      ${facts.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value === "" ? NONE : value}</dd></div>`)}
    </dl>`;
}

/** @param {View} text */
export function badge(text, tone = "") {
  return html`<span class="badge ${tone}">${text}</span>`;
}

/** @param {string[]} texts */
export function badges(texts) {
  return texts.length > 0 && html`<div class="row">${texts.map((text) => badge(text))}</div>`;
}

/**
 * A button whose label ends in an ellipsis, because it opens a dialog.
 * @param {string} label
 * @param {() => unknown} open
 */
export function opener(label, open, look = "") {
  return html`<button class=${look} onClick=${() => open()}>${label}…</button>`;
}

/**
 * @param {string} name
 * @param {Texts} [parameters]
 */
export function topicLink(name, parameters) {
  return html`<a href=${link("topic", { name, ...parameters })}>${nameText(name)}</a>`;
}

/**
 * @param {string} name
 * @param {Texts} [parameters]
 */
export function queueLink(name, parameters) {
  return name && html`<a href=${link("queue", { name, ...parameters })}>${nameText(name)}</a>`;
}
