/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, hexDump, indentedJson, NONE, time } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { badge, Facts } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { MoveButtons } from "../parts/moves.js";
import { Problem } from "../parts/notices.js";
import { figures, Table } from "../parts/table.js";
import { useQuery } from "../query.js";

const BODY_LENGTH_MAX = 65_536;

/** The members that have the same form for every protocol. They replace stored headers of the same name. */
const FIELDS = ["correlationId", "replyTo", "replyToType", "msgType", "groupId", "contentType"];
const HISTORY = [
  { title: "Source queue", cell: (row) => row.queueName, look: "name" },
  { title: "Reason", cell: (row) => row.reason, look: "text" },
  { title: "Time", cell: (row) => time(row.timeMillis) },
  figures("Attempts", (row) => row.attempts),
];

/**
 * Returns the number of delivery attempts. For a dead letter, these are the attempts in its source queue, because it
 * has not been received from the dead-letter queue.
 */
export function attemptsOf({ attempts, sourceQueue, history }) {
  return (sourceQueue && history?.at(-1)?.attempts) || attempts;
}

function Body({ message: { body, bodyEncoding, bodyCut } }) {
  const [chosen, choose] = useState(null);
  const isText = bodyEncoding === "text";
  const octets = isText ? new TextEncoder().encode(body) : Uint8Array.from(atob(body), (char) => char.charCodeAt(0));
  const text = isText ? body : new TextDecoder().decode(octets);
  const views = { Text: text, JSON: indentedJson(text), Hex: hexDump(octets) };
  const plain = isText ? "Text" : "Hex";
  const view = chosen ?? (views.JSON ? "JSON" : plain);
  const button = (name) => html`
    <button aria-pressed=${name === view} disabled=${views[name] === null} onClick=${() => choose(name)}>
      ${name}
    </button>`;
  return html`
    <div class="row"><h3 class="grow">${bodyCut ? "Body (truncated)" : "Body"}</h3>${Object.keys(views).map(button)}</div>
    <pre tabindex="0" class=${view === "Hex" ? "" : "wrap"}>${views[view]}</pre>`;
}

/** The response lists the type of each property that is not a string. */
function typedProperties({ properties, propertyTypes = {} }) {
  const type = (name) => Object.hasOwn(propertyTypes, name) && badge(propertyTypes[name]);
  const shown = ([name, value]) => [name, html`<bdi>${value || NONE}</bdi> ${type(name)}`];
  return Object.fromEntries(Object.entries(properties).map(shown));
}

function Message({ place, listed }) {
  const selection = { queueName: place.queueName, msgId: [listed.msgId] };
  const { data, error } = useQuery(
    "BrowseMessages",
    { ...place, ...selection, limit: 1, bodyLength: BODY_LENGTH_MAX },
    { live: false },
  );
  const message = data?.msgList[0] ?? listed;
  const headers = {
    Enqueued: time(message.enqueuedMillis),
    "Sent as": message.sentId,
    Attempts: attemptsOf(message),
    ...(message.deadLetterFailure && {
      "Last failure": message.deadLetterFailure,
      "Last consumer": message.deadLetterConsumer,
      "Last error": message.deadLetterError,
    }),
    Size: bytes(message.size),
    ...message.headers,
    ...Object.fromEntries(FIELDS.filter((name) => name in message).map((name) => [name, message[name]])),
  };
  const buttons = html`<${MoveButtons} what="message ${listed.msgId}" selection=${selection}
    areDead=${Boolean(message.sourceQueue)} />`;
  return html`
    <${Problem} error=${error} />
    ${data?.msgList.length === 0 && html`<p class="notice">The message could not be found again. Showing the data from the list.</p>`}
    <${Body} message=${message} />
    <div class="columns">
      <section><h3>Headers</h3><${Facts} of=${headers} /></section>
      <section><h3>Properties</h3><${Facts} of=${typedProperties(message)} /></section>
    </div>
    ${message.history?.length > 0 && html`<h3>History</h3><${Table} columns=${HISTORY} rows=${message.history} />`}
    ${place.state === "visible" && buttons}`;
}

/** Opens the details of a listed message. `place` is { queueName, state }. */
export function openMessage(place, listed) {
  openDialog({
    title: `Message ${listed.msgId}`,
    wide: true,
    body: html`<${Message} place=${place} listed=${listed} />`,
  });
}
