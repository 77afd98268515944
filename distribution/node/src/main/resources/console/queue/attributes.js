/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { count, duration } from "../format.js";
import { html } from "../lib/preact.js";
import { Answered, Card, Facts } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Form } from "../parts/form.js";
import { useQuery } from "../query.js";

const NUMBERS = {
  visibilityTimeout: "Visibility timeout (seconds)",
  ackTimeoutSeconds: "Acknowledgement timeout (seconds)",
  pollingWaitSeconds: "Long polling wait (seconds)",
  msgRetentionSeconds: "Retention (seconds)",
  rewindSeconds: "Rewind window (seconds)",
  maxMsgHeapNum: "Maximum messages",
  maxMsgSize: "Maximum message size (bytes)",
  maxQps: "Maximum sends per second",
  maxBps: "Maximum bytes per second",
};
const POLICY = { maxReceiveCount: "Dead-letter after (receives)", maxTimeToLive: "Or dead-letter after (seconds)" };

/** Converts attributes to form values. All values are strings, and unset attributes are empty. */
function valuesOf(attributes) {
  const policy = JSON.parse(attributes.deadLetterPolicy ?? "{}");
  return Object.fromEntries([
    ...Object.keys(NUMBERS).map((name) => [
      name,
      attributes.unlimited.includes(name) ? "" : `${attributes[name] ?? ""}`,
    ]),
    ...Object.keys(POLICY).map((name) => [name, `${policy[name] ?? ""}`]),
    ["deadLetterQueueName", attributes.deadLetterTarget ?? ""],
    ["trace", `${attributes.trace}`],
    ["orderedGroups", `${attributes.orderedGroups ?? 0}`],
  ]);
}

/** Builds the complete dead-letter policy, because its fields cannot be set individually. */
function policyOf({ deadLetterQueueName, maxReceiveCount, maxTimeToLive }) {
  if (!deadLetterQueueName && !maxReceiveCount && !maxTimeToLive) {
    return { deadLetterPolicy: "none" };
  }
  if (!deadLetterQueueName || Boolean(maxReceiveCount) === Boolean(maxTimeToLive)) {
    throw new Error("Enter a dead-letter queue and either a receive count or a time limit, or leave all three empty.");
  }
  return { deadLetterQueueName, policy: maxReceiveCount ? 0 : 1, maxReceiveCount, maxTimeToLive };
}

async function preview(queueName, before, after) {
  const changed = Object.keys(after).filter((name) => after[name] !== before[name]);
  if (changed.length === 0) {
    throw new Error("There are no changes to preview.");
  }
  const parameterOf = (name) =>
    name in POLICY || name === "deadLetterQueueName" ? policyOf(after) : { [name]: after[name] || "none" };
  const changes = Object.assign({ queueName }, ...changed.map(parameterOf));
  const { tooOldMsgNum } = await call("PreviewQueueAttributes", changes);
  const facts = changed.map((name) => [name, `${before[name] || "none"} → ${after[name] || "none"}`]);
  const loss = html`<p class="notice bad">At least ${count(tooOldMsgNum, "message")} will exceed the new age limit and be removed from the queue immediately.</p>`;
  openDialog({
    title: `Change ${queueName}`,
    submit: "Save",
    danger: tooOldMsgNum > 0,
    body: html`<${Facts} of=${Object.fromEntries(facts)} />${tooOldMsgNum > 0 && loss}`,
    perform: () => call("SetQueueAttributes", changes).then(() => "Saved the attributes."),
  });
}

function AttributeForm({ queueName }) {
  const query = useQuery("GetQueueAttributes", { queueName }, { live: false });
  const form = (attributes) => {
    const values = valuesOf(attributes);
    const field = ([name, label]) => html`
      <${Field} label=${label} hint=${name} name=${name} type="number" min="0" placeholder="none"
        initial=${values[name]} />`;
    return html`
      <${Form} submit="Preview…" onSubmit=${(after) => preview(queueName, values, after)}>
        <div class="columns">
          ${Object.entries(NUMBERS).map(field)}
          <${Field} label="Dead-letter queue" name="deadLetterQueueName" placeholder="default from broker.xml"
            initial=${values.deadLetterQueueName} />
          ${Object.entries(POLICY).map(field)}
          <${Field} label="Trace" name="trace" as="select" initial=${values.trace}>
            <option value="0">off</option>
            <option value="1">on</option>
          <//>
          <${Field} label="Ordered groups" name="orderedGroups" as="select" initial=${values.orderedGroups}>
            <option value="0">off</option>
            <option value="1">on</option>
          <//>
        </div>
      <//>`;
  };
  return html`<${Answered} query=${query}>${form}<//>`;
}

/** Sets the only attribute of a queue that the CMQ API cannot access. */
function AckTimeoutButton({ queue: { queueName, ackTimeoutSeconds } }) {
  const ask = () =>
    openDialog({
      title: `Change ${queueName}`,
      submit: "Save",
      body: html`<${Field} label=${NUMBERS.ackTimeoutSeconds} name="seconds" type="number" min="0" placeholder="none"
        initial=${`${ackTimeoutSeconds || ""}`} />`,
      perform: async ({ seconds }) => {
        await call("SetAckTimeout", { queueName, ackTimeoutSeconds: seconds || "none" });
        return "Saved the timeout.";
      },
    });
  return html`
    <div class="row">
      <span>Acknowledgement timeout: ${ackTimeoutSeconds ? duration(ackTimeoutSeconds) : "none"}</span>
      <button onClick=${ask}>Change…</button>
    </div>`;
}

export function Attributes({ queue }) {
  const yesOrNo = (flag) => (flag ? "yes" : "no");
  const definition = {
    Address: queue.address,
    Durable: yesOrNo(queue.durable),
    Filter: queue.filter,
    "Last-value key": queue.lastValueKey,
    "Non-destructive": yesOrNo(queue.nonDestructive),
    Exclusive: yesOrNo(queue.exclusive),
    "Maximum consumers": queue.maxConsumers < 0 ? "no limit" : queue.maxConsumers,
  };
  const fixed = html`
    <p>This queue is not accessible through the CMQ API. The address settings in broker.xml apply to it.</p>
    ${queue.durable === 1 && html`<${AckTimeoutButton} queue=${queue} />`}`;
  return html`
    <${Card} title="Attributes">${queue.queueId ? html`<${AttributeForm} queueName=${queue.queueName} />` : fixed}<//>
    <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
}
