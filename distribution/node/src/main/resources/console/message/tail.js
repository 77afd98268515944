/* SPDX-License-Identifier: Apache-2.0 */

import { callerOfTenant, errorOf, pause } from "../api.js";
import { bytes, count, time } from "../format.js";
import { html, useLayoutEffect, useState } from "../lib/preact.js";
import { Card } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Form } from "../parts/form.js";
import { Problem } from "../parts/notices.js";
import { table } from "../parts/table.js";
import { refine } from "../route.js";
import { MessageDetails, PREVIEW } from "./view.js";

const SHOWN_MAX = 100;
const POLL_MILLIS = 1000;

/** @typedef {{ messages: Message[], seen: number, missed: number, gapMillis?: number, error?: CallError }} Tailed */

/** @param {Message} message */
function show(message) {
  openDialog({ title: `Message ${message.msgId}`, wide: true, body: html`<${MessageDetails} message=${message} />` });
}

/** @type {Column<Message>[]} */
const COLUMNS = [
  { title: "ID", cell: (row) => html`<button class="plain link" onClick=${() => show(row)}>${row.msgId}</button>` },
  PREVIEW,
  { title: "Enqueued", cell: (row) => time(row.enqueuedMillis) },
  { title: "Size", cell: (row) => bytes(row.size), look: "figure" },
];

/**
 * Returns the latest messages, newest first, or null until the tail has begun.
 * @param {"TailQueue" | "TailTopic"} action
 * @param {Arguments} parameters
 */
function useTail(action, parameters) {
  const [state, setState] = useState(/** @type {Tailed | null} */ (null));
  useLayoutEffect(() => {
    const call = callerOfTenant();
    let isWanted = true;
    const watch = async () => {
      /** @type {Tailed} */
      let tailed = { messages: [], seen: 0, missed: 0 };
      let cursor = "";
      while (isWanted && (tailed.error?.isPassing ?? true)) {
        try {
          const page = await call(action, { ...parameters, cursor, limit: SHOWN_MAX });
          cursor = page.nextCursor;
          tailed = {
            messages: [...page.msgList.toReversed(), ...tailed.messages].slice(0, SHOWN_MAX),
            seen: tailed.seen + page.msgList.length,
            missed: tailed.missed + page.missed,
            gapMillis: page.interrupted ? Date.now() : tailed.gapMillis,
          };
          await pauseAfter(tailed, page.msgList.length === SHOWN_MAX);
        } catch (thrown) {
          tailed = { ...tailed, error: errorOf(thrown) };
          await pauseAfter(tailed, false);
        }
      }
    };
    /** @type {(tailed: Tailed, isBehind: boolean) => Promise<unknown>} */
    const pauseAfter = (tailed, isBehind) => {
      setState((before) => (isWanted ? tailed : before));
      return pause(isBehind ? POLL_MILLIS / 10 : POLL_MILLIS);
    };
    setState(null);
    watch();
    return () => {
      isWanted = false;
    };
  }, [JSON.stringify(parameters)]);
  return state;
}

/**
 * Shows the messages that arrive in a queue or topic, without consuming them.
 * @param {{ queue?: QueueRow, topic?: TopicRow, parameters: Texts }} props
 */
export function Tail({ queue, topic, parameters: { selector = "" } }) {
  const target = { queueName: queue?.queueName, topicName: topic?.topicName };
  const live = useTail(queue ? "TailQueue" : "TailTopic", { ...target, selector });
  const [held, hold] = useState(/** @type {Message[] | null} */ (null));
  /** @param {Tailed} tailed */
  const view = ({ messages, seen, missed, gapMillis, error }) => html`
    <${Problem} error=${error?.status !== 400 && error} />
    ${missed > 0 && html`<p class="notice warn">Missed ${count(missed, "message")}, because they arrived too fast.</p>`}
    ${gapMillis && html`<p class="notice warn">Messages may be missing before ${time(gapMillis)}, because the tail was interrupted.</p>`}
    ${
      (error?.isPassing ?? true) &&
      html`
        <div class="row">
          <span class="grow muted">${count(seen, "message")} so far. The list has the latest ${SHOWN_MAX}. Nothing is consumed.</span>
          <button onClick=${() => hold(held ? null : messages)}>${held ? "Release the list" : "Hold the list"}</button>
        </div>
        ${table(COLUMNS, held ?? messages, { keyOf: (row) => row.msgId, empty: "Waiting for new messages…" })}`
    }`;
  /** @param {Texts} values */
  const apply = (values) => {
    hold(null);
    refine(values);
  };
  return html`
    <${Card}>
      <${Form} look="filters" submit="Apply" onSubmit=${apply} problem=${live?.error?.status === 400 ? live.error : undefined}>
        <${Field} label="Selector" name="selector" type="search" initial=${selector} placeholder="region = 'eu'" />
      <//>
      ${live ? view(live) : html`<p class="empty">Loading…</p>`}
    <//>`;
}
