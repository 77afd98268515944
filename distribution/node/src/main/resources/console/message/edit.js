/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { bytes, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { answered } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Awaits, Field } from "../parts/form.js";
import { useQuery } from "../query.js";
import { fileBody } from "./body.js";
import { follow } from "./moves.js";
import { PropertyRows, propertiesOf, propertyParameters } from "./properties.js";
import { exactly } from "./selection.js";

/** Form encoding can triple a text, which must still fit into one request. */
const TEXT_BYTES_MAX = 256 * 1024;

/**
 * The message's view may show only the start of the body, so this reads all of it.
 * @param {{ queueName: string, msgId: string }} props
 */
function BodyInput({ queueName, msgId }) {
  const query = useQuery("ReadMessageBody", { queueName, msgId }, { live: false });
  if (query.error?.status === 404) {
    return html`
      <p class="notice warn">The message has left the queue. If you have just saved it, look for its edited copy.</p>
      <${Awaits} />`;
  }
  return answered(query, ({ size, bodyEncoding, data }) => {
    if (bodyEncoding === "base64") {
      return html`<${Field} label="File as new body" name="file" type="file" hint="Without a file, the body stays." />`;
    }
    if (bodyEncoding === "other" || size > TEXT_BYTES_MAX) {
      return html`<p class="notice">The console can change only binary bodies, and texts of up to ${bytes(TEXT_BYTES_MAX)}.</p>`;
    }
    const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(Uint8Array.fromBase64(data));
    // A text area turns every line end into a line feed.
    const [lineEnd = "\n", otherLineEnd] = new Set(text.match(/\r\n|\r|\n/g));
    if (otherLineEnd) {
      return html`<p class="notice">The console cannot change this body, because it would lose its mixed line ends. Use <code>queue move --body</code>.</p>`;
    }
    const parse = (/** @type {string} */ typed) => typed.replace(/\r\n|\r|\n/g, lineEnd);
    return html`<${Field} label="Body" name="msgBody" as="textarea" rows="10" initial=${text} parse=${parse} />`;
  });
}

/**
 * Opens the dialog that replaces a message by a corrected one: in its source queue if it is a dead letter.
 * @param {string} queueName
 * @param {Message} message
 */
export function askToEdit(queueName, message) {
  const { msgId, sourceQueue } = message;
  const properties = propertiesOf(message);
  openDialog({
    title: `Edit message ${msgId} of ${nameText(queueName)}`,
    submit: sourceQueue ? "Save and redrive" : "Save",
    wide: true,
    body: html`
      <${BodyInput} queueName=${queueName} msgId=${msgId} />
      <h3>Properties</h3>
      <${PropertyRows} initial=${properties} />
      <p>The message is replaced by one in <b>${sourceQueue || queueName}</b> that has a new ID and names you as its editor.</p>`,
    perform: async (task) => {
      const body = { msgBody: task.edits.msgBody, ...(await fileBody(task.values)) };
      const changes = propertyParameters(task, properties);
      if (body.msgBody === undefined && !changes.properties && changes.removeProperty.length === 0) {
        throw new CallError("You have not changed anything.");
      }
      const target = { queueName, ...exactly([msgId]), targetQueue: sourceQueue ? undefined : queueName };
      const move = await task.call("MoveMessages", { ...target, ...body, ...changes });
      // The dialog keeps the edit until the move has ended, because a plugin may still reject it.
      const outcome = await follow({ ...task, detach() {} }, move, { expected: 1, past: "Replaced" });
      if (outcome.state === "failed") {
        throw new CallError(outcome.text);
      }
      return outcome.state === "done" ? `${outcome.text} The edited one is in ${sourceQueue || queueName}.` : outcome;
    },
  });
}
