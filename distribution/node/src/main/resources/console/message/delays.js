/* SPDX-License-Identifier: Apache-2.0 */

import { CallError } from "../api.js";
import { nameText, time } from "../format.js";
import { html } from "../lib/preact.js";
import { opener } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { quantityFields, quantityText, SECONDS } from "../parts/quantities.js";

const DELAY = { label: "Deliver in", units: SECONDS, unset: "", hint: "From now, such as 90m or 7 days." };

/**
 * The buttons for a message that its producer has delayed.
 * @param {string} queueName
 * @param {Message} message
 */
export function delayButtons(queueName, { msgId, dueMillis }) {
  const subject = `message ${msgId} of ${nameText(queueName)}`;
  const due = html`<p>It is due at ${time(dueMillis)}. Its copies in the queues of other subscribers stay as they are.</p>`;
  const target = { queueName, msgId, exact: "1" };
  /** @type {(call: Caller, delaySeconds: string) => Promise<string>} */
  const reschedule = async (call, delaySeconds) => {
    if (delaySeconds === "") {
      throw new CallError("Enter a delay.", { parameter: "delaySeconds" });
    }

    await call("RescheduleMessage", { ...target, delaySeconds });
    return `The message is due ${delaySeconds === "0" ? "now" : `in ${quantityText(DELAY, delaySeconds)}`}.`;
  };
  /** @type {Record<string, DialogSpec>} */
  const dialogs = {
    "Deliver now": {
      title: `Deliver ${subject}`,
      submit: "Deliver now",
      body: due,
      perform: ({ call }) => reschedule(call, "0"),
    },
    Reschedule: {
      title: `Reschedule ${subject}`,
      submit: "Reschedule",
      body: [due, html`<p>It then counts as enqueued now.</p>`, quantityFields({ delaySeconds: DELAY })],
      perform: ({ call, values }) => reschedule(call, values.delaySeconds),
    },
    "Cancel delivery": {
      title: `Cancel the delivery of ${subject}`,
      submit: "Delete the message",
      danger: true,
      body: html`<p>This permanently deletes the message.</p>${due}`,
      perform: async ({ call }) => {
        await call("CancelMessage", target);
        return "Deleted the message.";
      },
    },
  };
  return Object.entries(dialogs).map(([label, spec]) =>
    opener(label, () => openDialog(spec), spec.danger ? "danger" : ""),
  );
}
