/* SPDX-License-Identifier: Apache-2.0 */

import { nameText } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { openDialog } from "../parts/dialog.js";
import { Awaits, Field } from "../parts/form.js";
import { quantityFields, quantityText, SECONDS } from "../parts/quantities.js";
import { useQuery } from "../query.js";
import { fileBody } from "./body.js";
import { PropertyRows, propertyParameters } from "./properties.js";

const DELAY = { delaySeconds: { label: "Delay", units: SECONDS, unset: "none" } };
const NUMBERS = {
  priority: { label: "Priority", min: 0, max: 9, unset: "default" },
  ttlSeconds: { label: "Time to live", units: SECONDS },
};

/**
 * The inputs for one message, named like its parameters. Only the body is visible at first.
 * @param {{ children: View }} props
 */
function MessageInputs({ children }) {
  const [fileName, setFileName] = useState("");
  /** @param {{ target: HTMLInputElement }} event */
  const chosen = ({ target }) => setFileName(target.files?.[0]?.name ?? "");
  /** @param {{ target: HTMLButtonElement }} event */
  const removeFile = ({ target }) => {
    const file = target.form?.file;
    file.value = "";
    file.focus();
    setFileName("");
  };
  return html`
    <${Field} label="Body" name="msgBody" as="textarea" rows="8" required disabled=${Boolean(fileName)}
      hint=${fileName && `The file ${fileName} is sent instead of this text.`} />
    <details>
      <summary>More options</summary>
      <div class="stack">
        <div class="filters">
          <${Field} label="File as binary body" name="file" type="file" onChange=${chosen} />
          ${fileName && html`<button type="button" onClick=${removeFile}>Remove file</button>`}
        </div>
        <div class="pairs">
          ${children}
          <${Field} label="Correlation ID" name="correlationId" />
          <${Field} label="Message type" name="msgType" />
          <${Field} label="Reply to" name="replyTo" />
          <${Field} label="Reply-to type" name="replyToType" as="select">
            <option value="queue">queue</option>
            <option value="topic">topic</option>
          <//>
          ${quantityFields(NUMBERS)}
          <${Field} label="Group" name="groupId" />
          <${Field} label="Content type" name="contentType" />
          <${Field} label="traceparent" name="traceparent" />
          <${Field} label="tracestate" name="tracestate" />
        </div>
        <h3>Properties</h3>
        <${PropertyRows} />
      </div>
    </details>`;
}

/** @param {{ values: Texts, edits: Texts }} form */
async function messageParameters(form) {
  const fields = Object.entries(form.edits).filter(([name]) => !name.startsWith("property") && name !== "tags");
  return { ...Object.fromEntries(fields), ...propertyParameters(form), ...(await fileBody(form.values)) };
}

/**
 * The input for a delay, and the attributes of the queue that affect a send.
 * @param {{ queueName: string }} props
 */
function DelayInput({ queueName }) {
  const { data, error } = useQuery("GetQueueAttributes", { queueName }, { live: false });
  const usual = `${data?.defaultDelaySeconds ?? ""}`;
  const unset = usual ? `the queue's ${quantityText(DELAY.delaySeconds, usual)}` : "none";
  return html`
    <${Awaits} data=${data ?? error} />
    <input type="hidden" name="usualDelay" value=${usual} />
    <input type="hidden" name="mayRepeat" value=${data?.contentDeduplication ?? ""} />
    <div class="whole">${quantityFields({ delaySeconds: { ...DELAY.delaySeconds, unset, isNoneZero: usual !== "" } })}</div>`;
}

/**
 * Only SendMessage can delay or deduplicate a message, and it cannot reach a queue without a `queueId`.
 * @param {QueueRow} queue
 */
export function askToSend({ queueName, queueId }) {
  openDialog({
    title: `Send to ${nameText(queueName)}`,
    submit: "Send",
    body: html`<${MessageInputs}>${queueId && html`<${DelayInput} queueName=${queueName} />`}<//>`,
    perform: async (form) => {
      const { usualDelay, mayRepeat } = form.values;
      const action = form.edits.delaySeconds || usualDelay || mayRepeat ? "SendMessage" : "PutMessage";
      const { msgId } = await form.call(action, { queueName, ...(await messageParameters(form)) });
      return mayRepeat
        ? `The queue has accepted message ${msgId}. If it had the same body in the last five minutes, that is the earlier message.`
        : `Sent message ${msgId}.`;
    },
  });
}

/** @param {string} topicName */
export function askToPublish(topicName) {
  openDialog({
    title: `Publish to ${nameText(topicName)}`,
    submit: "Publish",
    body: html`
      <${MessageInputs}>
        <${Field} label="Tags (comma-separated)" name="tags" parameter="msgTag" />
        <${Field} label="Routing key" name="routingKey" />
        <${Field} label="Deduplication ID" name="deduplicationId"
          hint="If the topic has had this ID before, nothing is published." />
        ${quantityFields(DELAY)}
      <//>`,
    perform: async (form) => {
      const msgTag = form.values.tags.match(/[^,\s]([^,]*[^,\s])?/g) ?? [];
      const { msgId } = await form.call("PublishMessage", { topicName, msgTag, ...(await messageParameters(form)) });
      return form.values.deduplicationId
        ? `The topic has accepted message ${msgId}. If it had this deduplication ID before, that is the earlier message, and this one was dropped.`
        : `Published message ${msgId}.`;
    },
  });
}
