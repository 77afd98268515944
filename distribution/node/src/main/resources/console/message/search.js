/* SPDX-License-Identifier: Apache-2.0 */

import { callerOfTenant, errorOf, patiently } from "../api.js";
import { count, number } from "../format.js";
import { html, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import { Problem } from "../parts/notices.js";
import { useRefreshes } from "../query.js";

/**
 * @typedef {SearchProgress & { messages: Message[], hasMore: boolean, isRunning: boolean, error?: CallError }} Found
 */

/**
 * Searches a queue until it has `limit` messages. With a limit of 0, it counts all matches. It does not poll, so that
 * rows do not move while the user reads and selects them.
 * @param {Arguments & { limit: number, cursor?: string }} parameters
 */
export function useSearch(parameters) {
  const { limit, cursor = "" } = parameters;
  /** @type {Found} */
  const start = { messages: [], matches: 0, examined: 0, total: 0, nextCursor: cursor, hasMore: true, isRunning: true };
  const [found, setFound] = useState(start);
  const run = useRef({});
  /** @param {Found} state */
  const resume = async (state) => {
    const [own, call] = [{}, callerOfTenant()];
    run.current = own;
    while (run.current === own) {
      setFound(state);
      if (!state.isRunning) {
        return;
      }
      const next = { ...parameters, cursor: state.nextCursor || undefined, limit: limit - state.messages.length };
      const before = state;
      state = await patiently(async () => (run.current === own ? call("BrowseMessages", next) : null)).then(
        (page) => (page ? withPage(before, page, limit) : before),
        (thrown) => ({ ...before, isRunning: false, error: errorOf(thrown) }),
      );
    }
  };
  const cancel = () => {
    run.current = {};
  };
  useLayoutEffect(() => {
    resume(start);
    return cancel;
  }, [JSON.stringify(parameters), useRefreshes()]);
  const toggle = () => {
    cancel();
    return found.isRunning
      ? setFound({ ...found, isRunning: false })
      : resume({ ...found, isRunning: true, error: undefined });
  };
  const isPageFull = limit > 0 && found.messages.length >= limit;
  return { ...found, isComplete: !found.hasMore || isPageFull, toggle };
}

/**
 * @param {Found} before
 * @param {Responses["BrowseMessages"]} page
 * @param {number} limit
 * @returns {Found}
 */
function withPage(before, page, limit) {
  const messages = [...before.messages, ...page.msgList];
  // A leader of release 0.5.0 has no cursors.
  const isRunning = page.more === 1 && Boolean(page.nextCursor) && (limit === 0 || messages.length < limit);
  return { ...page, messages, matches: before.matches + page.matches, hasMore: page.more === 1, isRunning };
}

/**
 * Shows how far an unfinished search has come, and stops or continues it.
 * @param {{ search: ReturnType<typeof useSearch> }} props
 */
export function SearchProgress({ search: { examined, total, isRunning, isComplete, error, toggle } }) {
  if (isComplete || (error && !error.isPassing)) {
    return html`<${Problem} error=${error} />`;
  }
  const covered = total > 0 ? ` ${number(examined)} of ${count(total, "message")} read.` : "";
  return html`
    <${Problem} error=${error} />
    <div class="row">
      <span class="grow">${isRunning ? "Searching…" : "The search has stopped, so more messages may match."}${covered}</span>
      <button type="button" onClick=${toggle}>${isRunning ? "Stop" : "Continue"}</button>
      <progress aria-label="Search" value=${examined / total || 0}></progress>
    </div>`;
}
