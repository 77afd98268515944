/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { count } from "../format.js";
import { html } from "../lib/preact.js";
import { Answered, Card, Facts } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Form } from "../parts/form.js";
import { useQuery } from "../query.js";

const NUMBERS = {
  visibilityTimeout: "Lease of a receive, seconds",
  pollingWaitSeconds: "Wait of a receive, seconds",
  msgRetentionSeconds: "Retention, seconds",
  rewindSeconds: "Kept for a rewind, seconds",
  maxMsgHeapNum: "Most messages",
  maxMsgSize: "Largest message, bytes",
  maxQps: "Most sends a second",
  maxBps: "Most bytes a second",
};
const POLICY = { maxReceiveCount: "Give up after receives", maxTimeToLive: "Or give up after seconds" };

/** As the form has them: texts, empty for what is not set. */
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
  ]);
}

/** A policy is set as a whole. */
function policyOf({ deadLetterQueueName, maxReceiveCount, maxTimeToLive }) {
  if (!deadLetterQueueName && !maxReceiveCount && !maxTimeToLive) {
    return { deadLetterPolicy: "none" };
  }
  if (!deadLetterQueueName || Boolean(maxReceiveCount) === Boolean(maxTimeToLive)) {
    throw new Error("Name a dead-letter queue and either receives or seconds, or leave all three empty.");
  }
  return { deadLetterQueueName, policy: maxReceiveCount ? 0 : 1, maxReceiveCount, maxTimeToLive };
}

async function preview(queueName, before, after) {
  const changed = Object.keys(after).filter((name) => after[name] !== before[name]);
  if (changed.length === 0) {
    throw new Error("Nothing was changed.");
  }
  const parameterOf = (name) =>
    name in POLICY || name === "deadLetterQueueName" ? policyOf(after) : { [name]: after[name] || "none" };
  const changes = Object.assign({ queueName }, ...changed.map(parameterOf));
  const { tooOldMsgNum } = await call("PreviewQueueAttributes", changes);
  const facts = changed.map((name) => [name, `${before[name] || "none"} → ${after[name] || "none"}`]);
  const loss = html`<p class="notice bad">At least ${count(tooOldMsgNum, "message")} will be too old and leave at once.</p>`;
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
          <${Field} label="Dead-letter queue" name="deadLetterQueueName" placeholder="as broker.xml says"
            initial=${values.deadLetterQueueName} />
          ${Object.entries(POLICY).map(field)}
          <${Field} label="Trace" name="trace" as="select" initial=${values.trace}>
            <option value="0">off</option>
            <option value="1">on</option>
          <//>
        </div>
      <//>`;
  };
  return html`<${Answered} query=${query}>${form}<//>`;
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
    "Most consumers": queue.maxConsumers < 0 ? "no limit" : queue.maxConsumers,
  };
  const fixed = html`<p>CMQ's actions do not know this queue. The address settings of broker.xml hold for it.</p>`;
  return html`
    <${Card} title="Attributes">${queue.queueId ? html`<${AttributeForm} queueName=${queue.queueName} />` : fixed}<//>
    <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
}
