/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { bytes } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";
import { PropertyRows, propertyParameters } from "./properties.js";

/** After Base64 and form encoding, a file of this size normally still fits into one console request. */
const FILE_BYTES_MAX = 700 * 1024;

/** The optional inputs that are sent as the API parameter of the same name. */
const PARAMETERS = [
  "correlationId",
  "msgType",
  "replyTo",
  "priority",
  "ttlSeconds",
  "groupId",
  "contentType",
  "traceparent",
  "tracestate",
  "routingKey",
  "deduplicationId",
];

function Headers({ children }) {
  return html`
    <div class="pairs">
      ${children}
      <${Field} label="Correlation ID" name="correlationId" />
      <${Field} label="Message type" name="msgType" />
      <${Field} label="Reply to" name="replyTo" />
      <${Field} label="Reply-to type" name="replyToType" as="select">
        <option value="queue">queue</option>
        <option value="topic">topic</option>
      <//>
      <${Field} label="Priority (0 to 9)" name="priority" type="number" min="0" max="9" placeholder="4" />
      <${Field} label="Time to live (seconds)" name="ttlSeconds" type="number" min="1" />
      <${Field} label="Group" name="groupId" />
      <${Field} label="Content type" name="contentType" />
      <${Field} label="traceparent" name="traceparent" />
      <${Field} label="tracestate" name="tracestate" />
    </div>`;
}

/** The inputs for one message. Only the body is visible at first. The children are further optional inputs. */
function MessageInputs({ children }) {
  const [fileName, setFileName] = useState();
  const chosen = (event) => setFileName(event.target.files[0]?.name);
  const removeFile = (event) => {
    const { file } = event.target.form.elements;
    file.value = "";
    file.focus();
    setFileName(undefined);
  };
  // The browser can point to an invalid input only while it is visible.
  const reveal = (event) => {
    event.currentTarget.open = true;
  };
  return html`
    <${Field} label="Body" name="msgBody" as="textarea" rows="8" required disabled=${Boolean(fileName)}
      hint=${fileName && `The file ${fileName} is sent instead of this text.`} />
    <details onInvalidCapture=${reveal}>
      <summary>More options</summary>
      <div class="stack">
        <div class="filters">
          <${Field} label="File as binary body" name="file" type="file" onChange=${chosen} />
          ${fileName && html`<button type="button" onClick=${removeFile}>Remove file</button>`}
        </div>
        <${Headers}>${children}<//>
        <h3>Properties</h3>
        <${PropertyRows} />
      </div>
    </details>`;
}

async function bodyParameters({ msgBody, file }) {
  if (!file.name) {
    return { msgBody };
  }
  if (file.size === 0 || file.size > FILE_BYTES_MAX) {
    const problem = file.size === 0 ? "is empty" : `has ${bytes(file.size)}`;
    throw new Error(`The file ${file.name} ${problem}. The console sends files of 1 B to ${bytes(FILE_BYTES_MAX)}.`);
  }
  const octets = new Uint8Array(await file.arrayBuffer());
  return {
    msgBody: btoa(Array.from(octets, (octet) => String.fromCharCode(octet)).join("")),
    msgBodyEncoding: "base64",
  };
}

async function messageParameters(values) {
  return {
    ...Object.fromEntries(PARAMETERS.map((name) => [name, values[name] || undefined])),
    replyToType: values.replyTo ? values.replyToType : undefined,
    ...propertyParameters(values),
    ...(await bodyParameters(values)),
  };
}

/** Only SendMessage can delay a message, and it cannot reach a queue without a `queueId`. */
export function askToSend({ queueName, queueId }) {
  const delay = html`
    <div class="whole"><${Field} label="Delay (seconds)" name="delaySeconds" type="number" min="1" /></div>`;
  openDialog({
    title: `Send to ${queueName}`,
    submit: "Send",
    body: html`<${MessageInputs}>${queueId && delay}<//>`,
    perform: async (values) => {
      const delaySeconds = values.delaySeconds || undefined;
      const parameters = { queueName, delaySeconds, ...(await messageParameters(values)) };
      const { msgId } = await call(delaySeconds ? "SendMessage" : "PutMessage", parameters);
      return `Sent message ${msgId}.`;
    },
  });
}

export function askToPublish(topicName) {
  openDialog({
    title: `Publish to ${topicName}`,
    submit: "Publish",
    body: html`
      <${MessageInputs}>
        <${Field} label="Tags (comma-separated)" name="tags" />
        <${Field} label="Routing key" name="routingKey" />
        <div class="whole"><${Field} label="Deduplication ID" name="deduplicationId" /></div>
      <//>`,
    perform: async (values) => {
      const msgTag = values.tags.match(/[^,\s]([^,]*[^,\s])?/g) ?? [];
      const { msgId } = await call("PublishMessage", { topicName, msgTag, ...(await messageParameters(values)) });
      return `Published message ${msgId}.`;
    },
  });
}
