/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { bytes, NONE, nameText, reasonText, time } from "../format.js";
import { html, useEffect, useRef } from "../lib/preact.js";
import { badge, Facts, opener } from "../parts/blocks.js";
import { Dialog } from "../parts/dialog.js";
import { figures, table } from "../parts/table.js";
import { refine } from "../route.js";

import { Body } from "./body.js";
import { delayButtons } from "./delays.js";
import { askToEdit } from "./edit.js";
import { MoveButtons, useMayRedrive } from "./moves.js";
import { SearchProgress, useSearch } from "./search.js";

const BODY_LENGTH_MAX = 65_536;
const COPIES_MAX = 20;

/** The members that have the same form for every protocol. They replace stored headers of the same name. */
const FIELDS = [
  "correlationId",
  "replyTo",
  "replyToType",
  "msgType",
  "groupId",
  "contentType",
  "topic",
  "routingKey",
  "tags",
];

/** @type {Column<DeadLetterEvent>[]} */
const HISTORY = [
  { title: "Source queue", cell: (row) => row.queueName, look: "name" },
  { title: "Reason", cell: (row) => reasonText(row.reason), look: "text" },
  { title: "Time", cell: (row) => time(row.timeMillis) },
  figures("Receive count", (row) => row.attempts),
];

/** @type {Column<Message>} */
export const PREVIEW = {
  title: "Body",
  cell: (row) => (row.bodyEncoding === "text" ? html`<code class="cut">${row.body}</code>` : badge("binary")),
  look: "preview",
};

/**
 * For a dead letter, this is the count in its source queue.
 * @param {Message} message
 */
export function receiveCountOf({ attempts, sourceQueue, history }) {
  return (sourceQueue && history.at(-1)?.attempts) || attempts;
}

/**
 * The response lists the type of each property that is not a string.
 * @param {Message} message
 */
function typedProperties({ properties, propertyTypes = {} }) {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [
      name,
      html`<bdi>${value || NONE}</bdi> ${Object.hasOwn(propertyTypes, name) && badge(propertyTypes[name])}`,
    ]),
  );
}

/**
 * Shows a message. With `queueName`, it is still in that queue.
 * @param {{ message: Message, queueName?: string }} props
 */
export function MessageDetails({ message, queueName }) {
  const headers = {
    State: queueName && message.state,
    Due: message.dueMillis && time(message.dueMillis),
    Enqueued: time(message.enqueuedMillis),
    "Origin ID": message.originId,
    "Sent as": message.sentId,
    "Receive count": receiveCountOf(message),
    "Last failure": message.deadLetterFailure,
    "Last consumer": message.deadLetterConsumer,
    "Last error": message.deadLetterError,
    Size: bytes(message.size),
    ...message.headers,
    ...Object.fromEntries(FIELDS.filter((name) => name in message).map((name) => [name, `${message[name]}`])),
  };
  return html`
    <${Body} message=${message} queueName=${queueName} />
    <div class="columns">
      <section><h3>Headers</h3><${Facts} of=${headers} /></section>
      <section><h3>Properties</h3><${Facts} of=${typedProperties(message)} /></section>
    </div>
    ${message.history.length > 0 && html`<h3>History</h3>${table(HISTORY, message.history)}`}`;
}

/** @param {{ queue: QueueRow, message: Message }} props */
function Buttons({ queue, message }) {
  const mayRedrive = useMayRedrive(queue.queueName, [message.sourceQueue]);
  const { queueName } = queue;
  const isDead = Boolean(message.sourceQueue);
  return html`
    <div class="row end">
      ${(isDead ? mayRedrive : may(queue, "send")) && opener(isDead ? "Edit and redrive" : "Edit", () => askToEdit(queueName, message))}
      ${message.state === "delayed" && delayButtons(queueName, message)}
      <${MoveButtons} queue=${queue} selection=${{ queueName, msgId: [message.msgId] }} mayRedrive=${mayRedrive} />
    </div>`;
}

/**
 * The dialog of the message that the URL names. It closes when an action has taken the message out of the queue.
 * @param {{ queue: QueueRow, msgId: string }} props
 */
export function MessageDialog({ queue, msgId }) {
  const { queueName } = queue;
  // The ID also selects the copies that have it as their origin ID.
  const search = useSearch({ queueName, msgId: [msgId], limit: COPIES_MAX, bodyLength: BODY_LENGTH_MAX });
  const shown = /** @type {{ current?: Message }} */ (useRef());
  const found = search.messages.find((one) => one.msgId === msgId);
  const close = () => refine({ message: "" });
  useEffect(() => search.isComplete && !found && shown.current && close(), [search.isComplete]);
  shown.current = found ?? shown.current;
  const message = shown.current;
  const missing = html`<p class="notice warn">The queue has no message with this ID. It may have been consumed, moved or deleted.</p>`;
  const body = message
    ? html`${may(queue, "consume") && html`<${Buttons} queue=${queue} message=${message} />`}<${MessageDetails} message=${message} queueName=${queueName} />`
    : html`<${SearchProgress} search=${search} />${search.isComplete && missing}`;
  return html`<${Dialog} title="Message ${msgId} of ${nameText(queueName)}" wide body=${body} onClosed=${close} />`;
}
