/* SPDX-License-Identifier: Apache-2.0 */

import { CallError, patiently } from "../api.js";
import { bytes, hexDump, indentedJson } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { act } from "../parts/outcomes.js";
import { download } from "./files.js";

/** After Base64 and form encoding, a body of this size normally still fits into one console request. */
const FILE_BYTES_MAX = 700 * 1024;

/**
 * Returns the parameters that make a chosen file the binary body of a message, or nothing if none was chosen.
 * @param {Texts} values
 */
export async function fileBody(values) {
  const file = /** @type {File | undefined} */ (/** @type {unknown} */ (values.file));
  if (file?.name && (file.size === 0 || file.size > FILE_BYTES_MAX)) {
    const problem = file.size === 0 ? "is empty" : `has ${bytes(file.size)}`;
    const allowed = `The console sends files of 1 B to ${bytes(FILE_BYTES_MAX)}.`;
    throw new CallError(`The file ${problem}. ${allowed}`, { parameter: "file" });
  }
  return file?.name ? { msgBody: (await file.bytes()).toBase64(), msgBodyEncoding: "base64" } : {};
}

/**
 * @param {string} queueName
 * @param {Message} message
 */
function save(queueName, { msgId, bodyEncoding }) {
  return act(`Download the body of message ${msgId}`, async (task) => {
    let offset = 0;
    /** @returns {AsyncIterable<[BlobPart, string]>} */
    async function* pieces() {
      for (let size = 1; offset < size;) {
        const piece = await patiently(() => task.call("ReadMessageBody", { queueName, msgId, offset }), task.progress);
        const octets = Uint8Array.fromBase64(piece.data);
        [offset, size] = [offset + octets.length, piece.size];
        yield [octets, `Read ${bytes(offset)} of ${bytes(size)}.`];
      }
    }
    await download(task, `${msgId}.${bodyEncoding === "text" ? "txt" : "bin"}`, pieces());
    return `Saved ${bytes(offset)}.`;
  });
}

/**
 * Shows a body as text, JSON or hex. With `queueName`, it offers the whole body as a file.
 * @param {{ message: Message, queueName?: string }} props
 */
export function Body({ message, queueName }) {
  const { body, bodyEncoding, bodyCut } = message;
  const [chosen, choose] = useState("");
  const isText = bodyEncoding === "text";
  const octets = isText ? new TextEncoder().encode(body) : Uint8Array.fromBase64(body);
  const text = isText ? body : new TextDecoder().decode(octets);
  /** @type {Record<string, string | null>} */
  const views = { Text: text, JSON: indentedJson(text), Hex: hexDump(octets) };
  const plain = isText ? "Text" : "Hex";
  const view = chosen || (views.JSON ? "JSON" : plain);
  const buttons = Object.keys(views).map(
    (name) => html`
      <button aria-pressed=${name === view} disabled=${views[name] === null} onClick=${() => choose(name)}>${name}</button>`,
  );
  return html`
    <div class="row">
      <h3 class="grow">${bodyCut ? "Body (truncated)" : "Body"}</h3>
      ${buttons}
      ${queueName && html`<button onClick=${() => save(queueName, message)}>Download</button>`}
    </div>
    <pre tabindex="0" class=${view === "Hex" ? "" : "wrap"}>${views[view]}</pre>`;
}
