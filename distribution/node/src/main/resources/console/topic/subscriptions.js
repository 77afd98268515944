/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { age, count, nameText, time } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, badge, badges, opener, queueLink, topicLink } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Awaits } from "../parts/form.js";
import { list, useList } from "../parts/list.js";
import { act } from "../parts/outcomes.js";
import { actions, figures, table } from "../parts/table.js";
import { askToChange, useCurrent } from "./subscribe.js";

const TONES = { ok: "good", retrying: "warn", failing: "bad" };

/** @param {SubscriptionRow} subscription */
function retry({ topicName, subscriptionName }) {
  return act(`Retry ${subscriptionName}`, async ({ call }) => {
    const { msgCount } = await call("RetrySubscription", { topicName, subscriptionName });
    return `Ended the retry delay of ${count(msgCount, "message")}. The list shows whether the endpoint accepts them.`;
  });
}

/** @param {{ listed: SubscriptionRow }} props */
function Losses({ listed }) {
  const { query, row } = useCurrent(listed, true);
  return html`
    <${Awaits} data=${row} />
    ${answered(query, () =>
      row
        ? html`
          <p><b>${row.endpoint}</b> no longer receives the topic's messages. ${row.protocol === "queue" && "That queue and its messages stay."}</p>
          <p>The subscription's backlog, now <b>${count(row.msgCount, "message")}</b>, is permanently deleted.</p>`
        : html`<p class="notice warn">The subscription no longer exists, or you may no longer see it.</p>`,
    )}`;
}

/** @param {SubscriptionRow} listed */
function askToDelete(listed) {
  const { topicName, subscriptionName, revision } = listed;
  openDialog({
    title: `Delete ${subscriptionName} of ${nameText(topicName)}`,
    submit: "Delete",
    danger: true,
    isSnapshot: true,
    body: html`<${Losses} listed=${listed} />`,
    perform: async ({ call }) => {
      await call("Unsubscribe", { topicName, subscriptionName, ifRevision: revision });
      return `Deleted ${subscriptionName}.`;
    },
  });
}

/**
 * @param {SubscriptionRow} subscription
 * @param {number} nowMillis
 */
function stateOf(
  { holdReason, pushState, failingSinceMillis, nextAttemptMillis = 0, lastSuccessMillis, msgCount },
  nowMillis,
) {
  if (holdReason) {
    return html`${badge("held", "bad")}<div class="muted">${holdReason}</div>`;
  }
  const since = failingSinceMillis ? ` for ${age(failingSinceMillis, nowMillis)}` : "";
  const next = nextAttemptMillis > nowMillis && `next attempt in ${age(nowMillis, nextAttemptMillis)}`;
  // A new leader knows nothing about earlier failures.
  const isUntried = pushState === "ok" && msgCount > 0 && !lastSuccessMillis;
  const state = isUntried
    ? badge("none accepted yet", "warn")
    : pushState && badge(pushState + since, TONES[pushState]);
  return state && html`${state}<div class="muted">${next}</div>`;
}

/** @param {SubscriptionRow} subscription */
function errorOf({ lastError, lastErrorMillis }) {
  return lastError && html`${lastError}<div class="muted">${time(lastErrorMillis)}</div>`;
}

/** @param {SubscriptionRow} row */
function buttons(row) {
  return (
    may(row, "change") && [
      row.pushState && html`<button disabled=${row.msgCount === 0} onClick=${() => retry(row)}>Retry now</button>`,
      opener("Change", () => askToChange(row)),
      opener("Delete", () => askToDelete(row), "danger"),
    ]
  );
}

/**
 * @param {number} nowMillis
 * @returns {Column<SubscriptionRow>[]}
 */
function columnsAt(nowMillis) {
  return [
    { title: "Topic", cell: (row) => topicLink(row.topicName), look: "name" },
    { title: "Name", cell: (row) => row.subscriptionName, look: "name" },
    {
      title: "Endpoint",
      cell: (row) => (row.protocol === "queue" ? queueLink(row.endpoint) : row.endpoint),
      look: "text",
    },
    { title: "Filter", cell: (row) => badges([...row.filterTag, ...row.bindingKey]) || "all messages", look: "text" },
    { title: "Owner", cell: (row) => row.owner ?? html`<span class="muted">none</span>`, look: "text" },
    figures("Backlog", (row) => (row.pushState || row.msgCount > 0 ? row.msgCount : undefined)),
    { title: "State", cell: (row) => stateOf(row, nowMillis) },
    { title: "Last error", cell: errorOf, look: "text" },
    actions(buttons),
  ];
}

/**
 * Lists the queue and HTTP subscriptions of one topic, of one owner, or all.
 * @param {{ title?: string, filter?: { topicName?: string, owner?: string }, prefix?: string }} props
 */
export function Subscriptions({ title, filter = {}, prefix }) {
  return list(
    useList("DescribeSubscriptions", filter, prefix),
    ({ subscriptionList, timeMillis }) =>
      table(columnsAt(timeMillis).slice(filter.topicName ? 1 : 0), subscriptionList, {
        keyOf: (row) => `${row.topicName}/${row.subscriptionName}`,
        empty: "No subscriptions.",
      }),
    { title, prefix },
  );
}
