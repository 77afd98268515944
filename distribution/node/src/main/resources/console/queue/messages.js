/* SPDX-License-Identifier: Apache-2.0 */

import { callerOfTenant } from "../api.js";
import { bytes, count, reasonText, time } from "../format.js";
import { html, useEffect, useState } from "../lib/preact.js";
import { askToExport } from "../message/files.js";
import { MoveButtons, Moves, useMayRedrive } from "../message/moves.js";
import { SearchProgress, useSearch } from "../message/search.js";
import { IDS_MAX, SelectionForm, selectionOf } from "../message/selection.js";
import { MessageDialog, PREVIEW, receiveCountOf } from "../message/view.js";
import { badge, Card, opener } from "../parts/blocks.js";
import { figures, table } from "../parts/table.js";
import { refine, refined } from "../route.js";

/** @import { Selection } from "../message/selection.js" */

const PAGE_ROWS = 20;
const PREVIEW_LENGTH = 120;

/** @param {Message} message */
function stateOf({ state, dueMillis }) {
  const until = dueMillis && html`<div class="muted">until ${time(dueMillis)}</div>`;
  return html`${badge(state, state === "visible" ? "" : "accent")}${until}`;
}

/**
 * @param {boolean} areDead
 * @returns {Column<Message>[]}
 */
function columnsOf(areDead) {
  /** @type {Column<Message>} */
  const origin = {
    title: "Source queue",
    cell: (row) => row.sourceQueue && `${row.sourceQueue}: ${reasonText(row.reason)}`,
    look: "text",
  };
  return [
    {
      title: "ID",
      cell: ({ msgId }) =>
        html`<button class="plain link" onClick=${() => refine({ message: msgId })}>${msgId}</button>`,
    },
    PREVIEW,
    ...(areDead ? [origin] : []),
    { title: "State", cell: stateOf },
    { title: "Enqueued", cell: (row) => time(row.enqueuedMillis) },
    figures("Receive count", receiveCountOf),
    { title: "Size", cell: (row) => bytes(row.size), look: "figure" },
  ];
}

/**
 * Without ticks, the buttons apply to every match. They therefore wait for the user if the last ticked message has gone.
 * @param {{ queue: QueueRow, selection: Selection, cursor?: string, search: ReturnType<typeof useSearch>, isStale: boolean,
 *   openMessage?: string }} props
 */
function Results({ queue, selection, cursor, search, isStale, openMessage }) {
  const { messages, isComplete, hasMore, nextCursor } = search;
  const [ticked, setTicked] = useState(/** @type {Message[]} */ ([]));
  const [hasLostTicks, setLostTicks] = useState(false);
  const msgId = ticked.map((message) => message.msgId);
  /** @param {Message[]} these */
  const untick = (these) => setTicked((all) => all.filter((one) => !these.some((other) => other.msgId === one.msgId)));
  /** @param {Caller} call */
  const untickGone = async (call) => {
    const parameters = { queueName: queue.queueName, msgId, limit: IDS_MAX, bodyLength: 0 };
    const left = msgId.length > 0 && (await call("BrowseMessages", parameters).catch(() => null));
    if (left && !left.more) {
      const gone = ticked.filter((one) => !left.msgList.some((other) => other.msgId === one.msgId));
      setLostTicks(gone.length === ticked.length);
      untick(gone);
    }
  };
  useEffect(() => !openMessage && untickGone(callerOfTenant()), [openMessage]);
  const hasUnseen = ticked.length === 0 && !selection.sourceQueue && (hasMore || Boolean(cursor));
  const sources = (ticked.length > 0 ? ticked : messages).map((message) => message.sourceQueue);
  const mayRedrive = useMayRedrive(queue.queueName, sources, hasUnseen);
  /** @type {(label: string, these: Message[]) => View} */
  const box = (label, these) => {
    const missing = these.filter((message) => !msgId.includes(message.msgId));
    const toggle = () => {
      setLostTicks(false);
      return missing.length === 0 ? untick(these) : setTicked([...ticked, ...missing]);
    };
    return html`<input type="checkbox" aria-label=${label} checked=${missing.length === 0}
      onChange=${toggle} />`;
  };
  /** @type {Column<Message>} */
  const ticks = { head: box("Select this page", messages), cell: (row) => box(`Select ${row.msgId}`, [row]) };
  const areDead = messages.some((message) => message.sourceQueue);
  const chosen = ticked.length > 0 ? { queueName: queue.queueName, msgId } : selection;
  const actions = html`
    ${opener("Export", () => askToExport(chosen))}
    <${MoveButtons} queue=${queue} selection=${chosen} mayRedrive=${mayRedrive} onEnd=${untickGone} />`;
  const buttons = html`
    <div class="row end">
      ${ticked.length > 0 && html`<button class="plain link" onClick=${() => untick(ticked)}>Untick all</button>`}
      <span class="muted">${ticked.length > 0 ? count(ticked.length, "selected message") : "Every match in the queue"}:</span>
      ${ticked.length > IDS_MAX ? html`<b>Tick at most ${IDS_MAX}, or search for the messages instead.</b>` : actions}
    </div>`;
  const widen = html`
    <div class="row end">
      <span class="muted">The ticked messages have left the queue.</span>
      <button onClick=${() => setLostTicks(false)}>Select every match</button>
    </div>`;
  const bar = hasLostTicks && ticked.length === 0 ? widen : buttons;
  const empty = cursor ? "No further message matches." : "No message matches.";
  return html`
    ${search.error?.status !== 400 && html`<${SearchProgress} search=${search} />`}
    ${isStale ? html`<p class="muted">Press Search to apply your conditions.</p>` : messages.length > 0 && bar}
    ${(messages.length > 0 || isComplete) && table([ticks, ...columnsOf(areDead)], messages, { keyOf: (row) => row.msgId, empty })}
    <div class="row end">
      ${cursor && html`<a href=${refined({ cursor: "" })}>First page</a>`}
      ${isComplete && hasMore && html`<a href=${refined({ cursor: nextCursor })}>Next page</a>`}
    </div>`;
}

/** @param {{ queue: QueueRow, parameters: Texts }} props */
export function Messages({ queue, parameters }) {
  const { cursor, message } = parameters;
  const selection = selectionOf(queue.queueName, parameters);
  const search = useSearch({ ...selection, cursor, limit: PAGE_ROWS, bodyLength: PREVIEW_LENGTH });
  const [isStale, setStale] = useState(false);
  return html`
    <${Card}>
      <${SelectionForm} selection=${selection} onEdit=${setStale} problem=${search.error?.status === 400 ? search.error : undefined} />
      <${Results} key=${JSON.stringify(selection)} queue=${queue} selection=${selection} cursor=${cursor}
        search=${search} isStale=${isStale} openMessage=${message} />
    <//>
    <${Moves} queueName=${queue.queueName} />
    ${message && html`<${MessageDialog} key=${message} queue=${queue} msgId=${message} />`}`;
}
