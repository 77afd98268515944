/* SPDX-License-Identifier: Apache-2.0 */

import { CallError, call, may } from "../api.js";
import { count, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, Card, Facts, opener } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Form, Revision, requireEdits, Switch, settingsOf } from "../parts/form.js";
import { BYTES, MESSAGES, MILLISECONDS, quantityFields, quantityText, SECONDS } from "../parts/quantities.js";
import { refresh, useQuery } from "../query.js";
import { RetrySchedule } from "./retries.js";

const INHERITED = "from broker.xml";
const DELAY = { units: MILLISECONDS, min: 0, max: 604_800_000, unset: INHERITED };

/** @type {Record<string, Quantity>} */
const LIMITS = {
  visibilityTimeout: { label: "Visibility timeout", units: SECONDS, min: 0, max: 43_200, unset: "default" },
  defaultDelaySeconds: { label: "Default delay", units: SECONDS, min: 1, max: 31_536_000, unset: "none" },
  ackTimeoutSeconds: { label: "Acknowledgement timeout", units: SECONDS, min: 1, max: 604_800 },
  pollingWaitSeconds: { label: "Wait of a receive", units: SECONDS, min: 0, max: 30, unset: "none" },
  msgRetentionSeconds: { label: "Retention", units: SECONDS, min: 30, max: 315_360_000 },
  rewindSeconds: { label: "Rewind window", units: SECONDS, hint: "At most the retention and 15 days", unset: "none" },
  maxMsgHeapNum: { label: "Maximum messages", units: MESSAGES, min: 1, max: 1_000_000_000 },
  maxMsgSize: { label: "Maximum message size", units: BYTES, min: 1024, max: 1_048_576 },
  maxQps: { label: "Maximum sends per second", min: 1, max: 1_000_000_000 },
  maxBps: { label: "Maximum bytes per second", units: BYTES, hint: "1 to 2,000,000,000 bytes" },
};

/** @type {Record<string, Quantity>} */
const RETRIES = {
  maxReceiveCount: { label: "Maximum receive count", min: 1, max: 1000, unset: INHERITED },
  retryDelayMillis: { label: "First retry delay", ...DELAY },
  retryMultiplier: { label: "Retry multiplier", isDecimal: true, min: 1, max: 100, unset: INHERITED },
  maxRetryDelayMillis: { label: "Maximum retry delay", ...DELAY },
  retryJitter: { label: "Retry jitter", isDecimal: true, min: 0, max: 1, unset: INHERITED },
  maxTimeToLive: { label: "Dead-letter at the age of", units: SECONDS, min: 1, max: 315_360_000 },
};
const QUANTITIES = { ...LIMITS, ...RETRIES };

const SWITCHES = {
  trace: "Trace",
  orderedGroups: "Ordered groups",
  groupBatches: "Several messages of a group per receive",
  timedDeduplication: "Deduplicate for five minutes",
  contentDeduplication: "Deduplicate by body",
  groupDeduplication: "Deduplicate within groups only",
  lateDeletes: "Delete after the lease",
  plainLeases: "Leases without back-off",
};

/** @type {Texts} */
const LABELS = { deadLetterQueue: "Dead-letter queue", ...SWITCHES };

/** The members of the parameter `deadLetterPolicy`, which replaces them all. */
const POLICY = ["deadLetterQueue", "maxReceiveCount", "maxTimeToLive"];

/**
 * Converts attributes to form values, in which unset ones are empty.
 * @param {QueueAttributes} attributes
 * @returns {Texts}
 */
function valuesOf(attributes) {
  const { maxReceiveCount, maxTimeToLive } = JSON.parse(attributes.deadLetterPolicy ?? "{}");
  /** @type {Record<string, unknown>} */
  const all = {
    ...Object.fromEntries(Object.keys(SWITCHES).map((name) => [name, 0])),
    ...attributes,
    maxReceiveCount,
    maxTimeToLive,
    deadLetterQueue: attributes.deadLetterTarget,
  };
  const names = Object.keys({ ...QUANTITIES, ...LABELS });
  return Object.fromEntries(
    names.map((name) => [name, attributes.unlimited.includes(name) ? "" : `${all[name] ?? ""}`]),
  );
}

/** @param {Texts} values */
function policyOf({ deadLetterQueue, maxReceiveCount, maxTimeToLive }) {
  if (maxTimeToLive && (maxReceiveCount || !deadLetterQueue)) {
    const text = "An age needs a dead-letter queue, and cannot be combined with a maximum receive count.";
    throw new CallError(text, { parameter: "maxTimeToLive" });
  }
  const policy = {
    ...(deadLetterQueue && { deadLetterQueue }),
    ...(maxReceiveCount && { policy: 0, maxReceiveCount: Number(maxReceiveCount) }),
    ...(maxTimeToLive && { policy: 1, maxTimeToLive: Number(maxTimeToLive) }),
  };
  return Object.keys(policy).length === 0 ? "none" : JSON.stringify(policy);
}

/**
 * Returns the label of each attribute with the text of its value, or of its change.
 * @param {string[]} names
 * @param {Texts[]} versions
 */
function factsOf(names, ...versions) {
  /** @type {(name: string, value: string) => string} */
  const text = (name, value) => {
    const plain = name === "deadLetterQueue" ? value || INHERITED : ["off", "on"][Number(value)];
    return name in QUANTITIES ? quantityText(QUANTITIES[name], value) : plain;
  };
  const fact = (/** @type {string} */ name) => versions.map((values) => text(name, values[name])).join(" → ");
  return html`<${Facts} of=${Object.fromEntries(names.map((name) => [QUANTITIES[name]?.label ?? LABELS[name], fact(name)]))} />`;
}

/**
 * @param {string} queueName
 * @param {Texts} before
 * @param {Texts} after
 * @param {Texts} edits
 */
async function preview(queueName, before, after, edits) {
  requireEdits(edits);
  const origin = location.hash;
  const edited = Object.keys(edits);
  const changes = {
    ...settingsOf(Object.fromEntries(Object.entries(edits).filter(([name]) => !POLICY.includes(name)))),
    deadLetterPolicy: POLICY.some((name) => name in edits) ? policyOf(after) : undefined,
    queueName,
    ifRevision: after.ifRevision,
  };
  const { tooOldMsgNum, effectiveRetryPolicy } = await call("PreviewQueueAttributes", changes).catch((error) => {
    refresh();
    throw error;
  });
  const loss = html`<p class="notice bad">At least ${count(tooOldMsgNum, "message")} will exceed the new age limit and be removed from the queue immediately.</p>`;
  const retries = edited.some((name) => name in RETRIES || POLICY.includes(name)) && effectiveRetryPolicy;
  openDialog(
    {
      title: `Change ${nameText(queueName)}`,
      submit: "Save",
      danger: tooOldMsgNum > 0,
      body: html`
      ${factsOf(edited, before, after)}
      ${tooOldMsgNum > 0 && loss}
      ${retries && html`<${RetrySchedule} policy=${retries} />`}`,
      isSnapshot: true,
      perform: ({ call }) => call("SetQueueAttributes", changes).then(() => "Saved the attributes."),
    },
    origin,
  );
}

/** @param {{ queue: QueueRow }} props */
function AttributeForm({ queue }) {
  const { queueName } = queue;
  return answered(useQuery("GetQueueAttributes", { queueName }, { live: false }), (attributes) => {
    const values = valuesOf(attributes);
    const tags = Object.entries(attributes.queueTags ?? {}).map(([key, value]) => `${key}=${value}`);
    const tagged = tags.length > 0 && html`<p>Tags: ${tags.join(", ")}</p>`;
    if (!may(queue, "change")) {
      return [tagged, factsOf(Object.keys(values), values)];
    }
    /** @type {(after: Texts, edits: Texts) => unknown} */
    const submit = (after, edits) => preview(queueName, values, after, edits);
    return html`
      ${tagged}
      <p class="muted">Enter a time or a size with its unit, such as 90m or 256 KB. Empty an input to unset it.</p>
      <${Form} submit="Preview…" onSubmit=${submit}>
        <${Revision} of=${attributes} />
        <div class="columns">
          ${quantityFields(LIMITS, values)}
          ${Object.entries(SWITCHES).map(([name, label]) => html`<${Switch} label=${label} name=${name} initial=${values[name]} />`)}
        </div>
        <h3>Retry policy</h3>
        <div class="columns">
          ${quantityFields(RETRIES, values)}
          <${Field} label=${LABELS.deadLetterQueue} name="deadLetterQueue" parameter="deadLetterPolicy"
            placeholder=${INHERITED} initial=${values.deadLetterQueue} />
        </div>
      <//>`;
  });
}

/**
 * Shows the only attribute of a queue without a `queueId`.
 * @param {{ queue: QueueRow }} props
 */
function AckTimeout({ queue }) {
  const { queueName } = queue;
  const values = { ackTimeoutSeconds: `${queue.ackTimeoutSeconds || ""}` };
  const ask = () =>
    openDialog({
      title: `Change ${nameText(queueName)}`,
      submit: "Save",
      isSnapshot: true,
      body: quantityFields({ ackTimeoutSeconds: LIMITS.ackTimeoutSeconds }, values),
      perform: async ({ call, edits }) => {
        requireEdits(edits);
        await call("SetAckTimeout", { queueName, ifRevision: values.ackTimeoutSeconds || "0", ...settingsOf(edits) });
        return "Saved the timeout.";
      },
    });
  return html`<div class="row">${factsOf(Object.keys(values), values)}${may(queue, "change") && opener("Change", ask)}</div>`;
}

/** @param {{ queue: QueueRow }} props */
export function Attributes({ queue }) {
  const policy = queue.effectiveRetryPolicy;
  const definition = {
    "Address within the tenant": queue.address,
    Durable: ["no", "yes"][queue.durable],
    Filter: queue.filter,
    "Last-value key": queue.lastValueKey,
    "Non-destructive": ["no", "yes"][queue.nonDestructive],
    Exclusive: ["no", "yes"][queue.exclusive],
    "Maximum consumers": queue.maxConsumers < 0 ? "no limit" : queue.maxConsumers,
  };
  const fixed = html`
    <p>This kind of queue takes its limits and its retry policy from the address settings in broker.xml.</p>
    ${queue.durable === 1 && html`<${AckTimeout} queue=${queue} />`}`;
  return html`
    <${Card} title="Attributes">${queue.queueId ? html`<${AttributeForm} queue=${queue} />` : fixed}<//>
    ${policy && html`<${Card} title="Retries in effect"><${RetrySchedule} policy=${policy} /><//>`}
    <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
}
