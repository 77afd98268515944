/* SPDX-License-Identifier: Apache-2.0 */

import { CallError, errorOf, patiently } from "../api.js";
import { bytes, count, nameText, number } from "../format.js";
import { html } from "../lib/preact.js";
import { openDialog } from "../parts/dialog.js";
import { Field } from "../parts/form.js";
import { SelectionSummary, shownOf } from "./selection.js";

/** @import { Selection } from "./selection.js" */

/** The browser holds a whole download before it saves it. */
const DOWNLOAD_BYTES_MAX = 2 ** 30;

/** In Base64, this fits into one request. */
const REQUEST_BYTES = 780_000;
const REQUEST_LINES = 2000;
const NEWLINE = 10;

/**
 * Collects the pieces of a file and saves it, unless the user stops that.
 * @param {Task} task
 * @param {string} name
 * @param {AsyncIterable<[BlobPart, string]>} pieces Each with the text of the progress so far.
 */
export async function download({ progress }, name, pieces) {
  let file = new Blob();
  let isStopped = false;
  for await (const [piece, text] of pieces) {
    file = new Blob([file, piece], { type: "application/octet-stream" });
    if (isStopped) {
      throw new CallError("It was stopped, so no file was saved.");
    }
    if (file.size > DOWNLOAD_BYTES_MAX) {
      throw new CallError(`The console saves at most ${bytes(DOWNLOAD_BYTES_MAX)}. Use quorummq queue export.`);
    }
    progress(text, () => {
      isStopped = true;
    });
  }
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

/** @param {Selection} selection */
export function askToExport(selection) {
  openDialog({
    title: `Export from ${nameText(selection.queueName)}`,
    submit: "Export",
    body: html`
      <${SelectionSummary} selection=${selection} />
      <p>The messages stay in the queue. The file has one line of JSON for each.</p>`,
    perform: async (task) => {
      const shown = shownOf(task.values);
      let exported = 0;
      /** @returns {AsyncIterable<[BlobPart, string]>} */
      async function* pages() {
        let cursor = "";
        do {
          const page = await patiently(() => task.call("ExportMessages", { ...shown, cursor }), task.progress);
          exported += page.matches;
          cursor = page.nextCursor;
          yield [
            page.lines,
            `Found ${number(exported)} in ${number(page.examined)} of ${count(page.total, "message")}.`,
          ];
        } while (cursor);
        if (exported === 0) {
          throw new CallError("The messages have changed or left the queue, so no file was saved.");
        }
      }
      task.detach();
      await download(task, `${selection.queueName}.jsonl`, pages());
      const text = `Exported ${count(exported, "message")}.`;
      const gone = Number(task.values.counted) - exported;
      return gone > 0
        ? {
            state: "partly done",
            text: `${text} ${count(gone, "message")} had changed or left the queue.`,
          }
        : text;
    },
  });
}

/**
 * Returns a text file as UTF-8. Windows PowerShell writes UTF-16, which begins with a byte order mark.
 * @param {File} file
 */
async function inUtf8(file) {
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[(await file.slice(0, 2).bytes()).toHex()];
  const decoded = encoding && file.stream().pipeThrough(new TextDecoderStream(encoding));
  return decoded ? new Response(decoded.pipeThrough(new TextEncoderStream())).blob() : file;
}

/**
 * Returns the whole lines at the start of a file that fit into a request.
 * @param {Blob} file
 */
async function firstLines(file) {
  const octets = await file.slice(0, REQUEST_BYTES).bytes();
  let end = 0;
  for (let lines = 0; lines < REQUEST_LINES; lines++) {
    const next = octets.indexOf(NEWLINE, end);
    if (next < 0 && octets.length === file.size) {
      return octets;
    }
    end = next < 0 ? end : next + 1;
  }
  if (end === 0) {
    throw new CallError(`The next line is too long. Allowed: up to ${number(REQUEST_BYTES)} bytes.`);
  }
  return octets.subarray(0, end);
}

/**
 * @param {Task} task
 * @param {Arguments} target
 * @param {Blob} file
 * @returns {Promise<Outcome>}
 */
async function importLines({ call, detach, progress }, target, file) {
  let [position, imported, skipped, unsure, cursor, isStopped] = [0, 0, 0, 0, "", false];
  const again = "To continue, import the file again. The lines that are stored will be skipped.";
  try {
    while (position < file.size && !isStopped) {
      const octets = await firstLines(file.slice(position));
      position += octets.length;
      const lines = octets.toBase64({ alphabet: "base64url", omitPadding: true });
      const more = Number(position < file.size);
      let isRepeated = false;
      const reply = await patiently(
        () =>
          call("ImportMessages", { ...target, lines, cursor, more }).catch((error) => {
            isRepeated ||= errorOf(error).isUnknown;
            throw error;
          }),
        progress,
      );
      // The lines that a repeated request skips may have been stored by its first attempt.
      unsure += isRepeated ? reply.skippedLines : 0;
      [imported, skipped, cursor] = [
        imported + reply.imported,
        skipped + (isRepeated ? 0 : reply.skippedLines),
        reply.nextCursor,
      ];
      detach();
      progress(`Imported ${count(imported, "message")} from ${bytes(position)} of ${bytes(file.size)}.`, () => {
        isStopped = true;
      });
    }
  } catch (thrown) {
    const { message, isUnknown } = errorOf(thrown);
    if (imported + skipped + unsure === 0 && !isUnknown) {
      throw thrown;
    }
    const text = `${message} Imported ${isUnknown ? "at least " : ""}${count(imported, "message")} before that. ${again}`;
    return { state: isUnknown ? "unknown" : imported > 0 ? "partly done" : "failed", text };
  }
  const earlier = ` Skipped ${count(skipped, "line")} of an earlier import. To store them again, give a new import ID.`;
  const either = ` A response was lost: ${count(unsure, "more line")} had been stored, by that request or by an earlier import of this file. Check the queue.`;
  const repeated = unsure > 0 ? either : "";
  const text = `Imported ${count(imported, "message")}.${repeated}${skipped > 0 ? earlier : ""}`;
  if (position < file.size) {
    return { state: "partly done", text: `${text} It was stopped. ${again}` };
  }
  return { state: "done", text };
}

/** @param {string} queueName */
export function askToImport(queueName) {
  openDialog({
    title: `Import into ${nameText(queueName)}`,
    submit: "Import",
    body: html`
      <${Field} label="File" name="file" type="file" required
        hint=${'An export, or lines of JSON such as {"body": "hello"}.'} />
      <${Field} label="Import ID" name="importId"
        hint="Needed only to store the lines of an earlier import again." />`,
    perform: async (task) => {
      const file = /** @type {File} */ (/** @type {unknown} */ (task.values.file));
      if (file.size === 0) {
        throw new CallError("The file is empty.", { parameter: "file" });
      }
      return importLines(task, { queueName, ...task.edits }, await inUtf8(file));
    },
  });
}
