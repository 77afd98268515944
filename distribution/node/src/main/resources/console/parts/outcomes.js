/* SPDX-License-Identifier: Apache-2.0 */

import { callerOfTenant, errorOf } from "../api.js";
import { html, useState } from "../lib/preact.js";
import { refresh } from "../query.js";
import { route, useWindowEvent } from "../route.js";

const DONE_MILLIS = 8000;
const ENDED_MAX = 20;

/** @type {Record<string, string>} */
export const OUTCOME_TONES = { running: "accent", done: "good", "partly done": "warn", failed: "bad", unknown: "warn" };

/**
 * @typedef {{ title: string, tenant?: string, state: Outcome["state"] | "running", text: string,
 *   stop?: () => unknown }} Notice
 */

/**
 * The notices outlive the screen and the session.
 * @type {Set<Notice>}
 */
const notices = new Set();

const changed = () => dispatchEvent(new Event("outcome"));

/** @param {Notice} notice */
function dismiss(notice) {
  notices.delete(notice);
  changed();
}

export function forgetOutcomes() {
  notices.clear();
}

addEventListener("beforeunload", (event) => {
  if ([...notices].some(({ state }) => state === "running")) {
    event.preventDefault();
  }
});

/**
 * @param {CallError} error
 * @returns {Outcome}
 */
export function outcomeOf({ isUnknown, isConflict, message }) {
  if (isConflict) {
    return { state: "failed", text: "Nothing was done, because this has changed or was replaced in the meantime." };
  }
  return isUnknown
    ? { state: "unknown", text: `${message} The action may have taken effect, so check before you repeat it.` }
    : { state: "failed", text: message };
}

/**
 * Runs an action, shows its progress and its outcome, and reloads the screen. A failure is thrown instead while the
 * action's form is still there to show it.
 * @param {string} title
 * @param {(task: Task) => Promise<Ending>} work
 * @param {{ isOpen?: () => boolean, close?: () => void, isGlobal?: boolean, isSnapshot?: boolean }} [form]
 */
export async function act(title, work, { isOpen = () => false, close = () => {}, isGlobal, isSnapshot } = {}) {
  const origin = location.hash;
  /** @type {Notice} */
  const notice = { title, tenant: isGlobal ? undefined : route().parameters.tenant, state: "running", text: "" };
  /** @param {Partial<Notice>} news */
  const show = (news) => {
    notices.add(Object.assign(notice, { stop: undefined }, news));
    const ended = [...notices].filter(({ state }) => state !== "running");
    ended.slice(0, -ENDED_MAX).forEach(dismiss);
    changed();
  };
  show({});
  try {
    const ending = await work({
      call: callerOfTenant(),
      detach: close,
      progress: (text, stop) => show({ text, stop }),
      go: (url) => location.hash === origin && location.assign(url),
    });
    close();
    if (ending === undefined) {
      return dismiss(notice);
    }
    show(typeof ending === "string" ? { state: "done", text: ending } : ending);
    if (notice.state === "done") {
      setTimeout(() => dismiss(notice), DONE_MILLIS);
    }
    refresh();
  } catch (thrown) {
    const error = errorOf(thrown);
    if (error.isConflict && isSnapshot) {
      close();
    }
    if (isOpen() && !error.isUnknown) {
      dismiss(notice);
    } else {
      show(outcomeOf(error));
    }
    if (error.status !== 400) {
      refresh();
    }
    if (isOpen()) {
      throw error;
    }
  }
}

/** @param {Notice} notice */
function noticeView(notice) {
  const { title, tenant, state, text, stop } = notice;
  const isRunning = state === "running";
  return html`
    <div key=${notice} class="notice row ${OUTCOME_TONES[state]}">
      <div class="grow">
        <p><b>${title}: ${state}.</b> ${tenant && html`<span class="muted">Tenant ${tenant}</span>`}</p>
        <p aria-live=${isRunning ? "off" : "polite"}>${text}</p>
      </div>
      ${stop && html`<button onClick=${stop}>Stop</button>`}
      ${!isRunning && html`<button onClick=${() => dismiss(notice)}>Dismiss</button>`}
    </div>`;
}

/** Shows the running actions and the outcomes. Only a success disappears by itself. */
export function Outcomes() {
  const [, setShown] = useState({});
  useWindowEvent("outcome", () => setShown({}));
  return html`<aside class="outcomes stack" aria-label="Outcomes" aria-live="polite">${[...notices].map(noticeView)}</aside>`;
}
