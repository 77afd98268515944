/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { count } from "../format.js";
import { html } from "../lib/preact.js";
import { Answered, Card, Facts } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Form, Switch } from "../parts/form.js";
import {
  BYTES,
  MESSAGES,
  MILLISECONDS,
  parseQuantities,
  quantityFields,
  quantityText,
  SECONDS,
} from "../parts/quantities.js";
import { useQuery } from "../query.js";

const INHERITED = "from broker.xml";
const DELAY = { units: MILLISECONDS, min: 0, max: 604_800_000, unset: INHERITED };
const NUMBERS = {
  visibilityTimeout: { label: "Visibility timeout", units: SECONDS, min: 1, max: 43_200, unset: "default" },
  ackTimeoutSeconds: { label: "Acknowledgement timeout", units: SECONDS, min: 1, max: 604_800 },
  pollingWaitSeconds: { label: "Long polling wait", units: SECONDS, min: 0, max: 30, unset: "none" },
  msgRetentionSeconds: { label: "Retention", units: SECONDS, min: 30, max: 315_360_000 },
  rewindSeconds: { label: "Rewind window", units: SECONDS, hint: "At most the retention and 15 days", unset: "none" },
  maxMsgHeapNum: { label: "Maximum backlog", units: MESSAGES, min: 1, max: 1_000_000_000 },
  maxMsgSize: { label: "Maximum message size", units: BYTES, min: 1024, max: 1_048_576 },
  maxQps: { label: "Maximum sends per second", min: 1, max: 1_000_000_000 },
  maxBps: { label: "Maximum bytes per second", units: BYTES, hint: "1 to 2,000,000,000 bytes" },
  retryDelayMillis: { label: "First retry delay", ...DELAY },
  retryMultiplier: { label: "Retry multiplier", isDecimal: true, min: 1, max: 100, unset: INHERITED },
  maxRetryDelayMillis: { label: "Longest retry delay", ...DELAY },
  retryJitter: { label: "Retry jitter", isDecimal: true, min: 0, max: 1, unset: INHERITED },
};
const POLICY = {
  maxReceiveCount: { label: "Dead-letter after (receives)", min: 1, max: 1000, unset: "none" },
  maxTimeToLive: { label: "Or dead-letter after (time)", units: SECONDS, min: 1, max: 315_360_000, unset: "none" },
};
const QUANTITIES = { ...NUMBERS, ...POLICY };
const LABELS = { deadLetterQueueName: "Dead-letter queue", trace: "Trace", orderedGroups: "Ordered groups" };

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

/** Builds the complete dead-letter policy, which replaces the present one. */
function policyOf({ deadLetterQueueName, maxReceiveCount, maxTimeToLive }) {
  if (!deadLetterQueueName && !maxReceiveCount && !maxTimeToLive) {
    return { deadLetterPolicy: "none" };
  }
  if (maxTimeToLive && (maxReceiveCount || !deadLetterQueueName)) {
    throw new Error("A time limit needs a dead-letter queue, and cannot be combined with a receive count.");
  }
  const policy = {
    ...(deadLetterQueueName && { deadLetterQueue: deadLetterQueueName }),
    ...(maxReceiveCount && { policy: 0, maxReceiveCount: Number(maxReceiveCount) }),
    ...(maxTimeToLive && { policy: 1, maxTimeToLive: Number(maxTimeToLive) }),
  };
  return { deadLetterPolicy: JSON.stringify(policy) };
}

/** Returns the label of an attribute and the text of its change. */
function changeOf(name, ...values) {
  const quantity = QUANTITIES[name];
  const plain = (value) => (name === "deadLetterQueueName" ? value || "none" : ["off", "on"][value]);
  const texts = values.map((value) => (quantity ? quantityText(quantity, value) : plain(value)));
  return [quantity?.label ?? LABELS[name], texts.join(" → ")];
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
  const facts = changed.map((name) => changeOf(name, before[name], after[name]));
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
    return html`
      <p class="muted">Enter a time or a size with its unit, such as 90 minutes or 256 KiB. Empty an input to unset it.</p>
      <${Form} submit="Preview…" onSubmit=${(after) => preview(queueName, values, parseQuantities(QUANTITIES, after))}>
        <div class="columns">
          ${quantityFields(NUMBERS, values)}
          <${Field} label=${LABELS.deadLetterQueueName} name="deadLetterQueueName" placeholder="default from broker.xml"
            initial=${values.deadLetterQueueName} />
          ${quantityFields(POLICY, values)}
          <${Switch} label=${LABELS.trace} name="trace" initial=${values.trace} />
          <${Switch} label=${LABELS.orderedGroups} name="orderedGroups" initial=${values.orderedGroups} />
        </div>
      <//>`;
  };
  return html`<${Answered} query=${query}>${form}<//>`;
}

/** Sets the only attribute of a queue that the CMQ API cannot access. */
function AckTimeoutButton({ queue: { queueName, ackTimeoutSeconds } }) {
  const quantities = { seconds: NUMBERS.ackTimeoutSeconds };
  const current = `${ackTimeoutSeconds || ""}`;
  const ask = () =>
    openDialog({
      title: `Change ${queueName}`,
      submit: "Save",
      body: quantityFields(quantities, { seconds: current }),
      perform: async (values) => {
        const { seconds } = parseQuantities(quantities, values);
        await call("SetAckTimeout", { queueName, ackTimeoutSeconds: seconds || "none" });
        return "Saved the timeout.";
      },
    });
  return html`
    <div class="row">
      <span>Acknowledgement timeout: ${quantityText(quantities.seconds, current)}</span>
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
