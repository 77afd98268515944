/* SPDX-License-Identifier: Apache-2.0 */

import { may, pause } from "../api.js";
import { backlog, count, nameText, number, time } from "../format.js";
import { html } from "../lib/preact.js";
import { askToImport } from "../message/files.js";
import { askToSend } from "../message/send.js";
import { answered, Facts, opener } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Awaits, FirstRevision } from "../parts/form.js";
import { Moment } from "../parts/quantities.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";

const LISTED_MAX = 20;

/**
 * Names a part of a list, and counts the rest.
 * @param {string[]} names
 */
function listed(names, total = names.length) {
  const items = [...names, ...(total > names.length ? [`${number(total - names.length)} more`] : [])];
  return total > 0 ? items.map((item) => html`<div>${item}</div>`) : undefined;
}

/**
 * Shows what a purge or a deletion would remove now.
 * @param {{ queueName: string, isDeletion?: boolean }} props
 */
function Losses({ queueName, isDeletion }) {
  const query = useQuery("DescribeQueues", { queueName, withDependents: 1 });
  const losses = answered(query, ({ queueList: [queue] }) => {
    if (!queue) {
      return html`<p class="notice warn">The queue no longer exists, or you may no longer see it.</p>`;
    }
    const { leased, delayed, consumers, quarantined, subscriptionList = [], deadLetterSourceList = [] } = queue;
    const subscriptions = subscriptionList.map((one) => `${one.subscriptionName} to the topic ${one.topicName}`);
    const facts = {
      Messages: html`<b>${backlog(queue)}</b>, of which ${number(leased)} leased and ${number(delayed)} delayed`,
      ...(isDeletion && {
        "Of these in quarantine": quarantined || undefined,
        "Subscriptions deleted with it": listed(subscriptions, queue.subscriptionCount),
        "Consumers that lose it": consumers || undefined,
      }),
    };
    const sources = listed(deadLetterSourceList, queue.deadLetterSourceCount);
    const blocked = html`<div class="notice warn">It cannot be deleted while it is the dead-letter queue of:${sources}</div>`;
    return html`<${Facts} of=${facts} />${isDeletion && sources && blocked}`;
  });
  return html`${losses}<${Awaits} data=${query.data} />`;
}

/**
 * A purge cannot be stopped, and reports nothing until it ends, so the queue's count is its progress.
 * @param {Task} task
 * @param {string} queueName
 */
async function purge({ call, progress }, queueName) {
  const purged = call("PurgeQueue", { queueName });
  const left = async () => {
    await pause(1000);
    return (await call("DescribeQueues", { queueName }).catch(() => null))?.queueList[0]?.messages;
  };
  for (;;) {
    const news = await Promise.race([purged, left()]);
    if (typeof news === "object") {
      return `Purged ${count(news.msgCount, "message")}.`;
    }
    progress(news === undefined ? "" : `The queue still has ${count(news, "message")}.`);
  }
}

/** @param {QueueRow} queue */
function askToPurge({ queueName }) {
  openDialog({
    title: `Purge ${nameText(queueName)}`,
    submit: "Purge",
    danger: true,
    body: html`
      <p>This permanently deletes all messages and keeps the queue. It cannot be stopped.</p>
      <${Losses} queueName=${queueName} />`,
    perform: (task) => purge(task, queueName),
  });
}

/**
 * Keeps a dialog from deleting another queue that has taken the name in the meantime.
 * @param {{ queueName: string }} props
 */
function QueueRevision({ queueName }) {
  return html`<${FirstRevision} of=${useQuery("GetQueueAttributes", { queueName }, { live: false })} />`;
}

/** @param {QueueRow} queue */
function askToDelete({ queueName, queueId }) {
  openDialog({
    title: `Delete ${nameText(queueName)}`,
    submit: "Delete",
    danger: true,
    body: html`<p>This permanently deletes the queue.</p><${Losses} queueName=${queueName} isDeletion />
      ${queueId && html`<${QueueRevision} queueName=${queueName} />`}`,
    isSnapshot: true,
    perform: async ({ call, go, values }) => {
      await call("RemoveQueue", { ...values, queueName });
      go(link("queues"));
      return `Deleted ${nameText(queueName)}.`;
    },
  });
}

/** @param {QueueRow} queue */
function askToPause({ queueName }) {
  openDialog({
    title: `Pause ${nameText(queueName)}`,
    submit: "Pause",
    body: html`<p>No consumer will receive further messages until the queue is resumed. Producers can still send, and messages still expire.</p>`,
    perform: ({ call }) => call("PauseQueue", { queueName }).then(() => "The queue is paused."),
  });
}

/** @param {QueueRow} queue */
function askToResume({ queueName, visible }) {
  openDialog({
    title: `Resume ${nameText(queueName)}`,
    submit: "Resume",
    body: html`<p>Consumers will receive messages again. The queue has ${count(visible, "visible message")}.</p>`,
    perform: ({ call }) => call("ResumeQueue", { queueName }).then(() => "The queue delivers again."),
  });
}

/**
 * @param {Caller} call
 * @param {string} queueName
 * @param {number} millis
 */
async function previewRewind(call, queueName, millis) {
  const origin = location.hash;
  const rewind = { queueName, startConsumeTime: Math.floor(millis / 1000) };
  const { msgCount, consumers } = await call("RewindQueue", { ...rewind, dryRun: 1 });
  const receivers = { "Connected consumers": listed(consumers.slice(0, LISTED_MAX), consumers.length) ?? "none" };
  openDialog(
    {
      title: `Rewind ${nameText(queueName)} to ${time(millis)}`,
      submit: "Rewind",
      body: html`<p>The queue will deliver ${count(msgCount, "message")} again.</p><${Facts} of=${receivers} />`,
      perform: ({ call }) => call("RewindQueue", rewind).then(() => "Rewound the queue."),
    },
    origin,
  );
  return undefined;
}

/**
 * Shown only for queues that retain consumed messages.
 * @param {{ queueName: string, timeMillis: number }} props
 */
function RewindButton({ queueName, timeMillis }) {
  const seconds = useQuery("GetQueueAttributes", { queueName }, { live: false }).data?.rewindSeconds ?? 0;
  const earliest = `The earliest possible time is ${time(timeMillis - seconds * 1000)}.`;
  const ask = () =>
    openDialog({
      title: `Rewind ${nameText(queueName)}`,
      submit: "Preview",
      body: html`<${Moment} label="Redeliver messages sent since" name="since" parameter="startConsumeTime" required
        millis=${timeMillis - Math.min(600, seconds / 2) * 1000} hint=${earliest}
        explain=${() => "Enter a time in the past that is within the rewind window."} />`,
      perform: ({ call, values }) => previewRewind(call, queueName, Number(values.since)),
    });
  return seconds > 0 && opener("Rewind", ask);
}

/** @param {{ queue: QueueRow, timeMillis: number }} props */
export function QueueButtons({ queue, timeMillis }) {
  const { queueName, paused } = queue;
  return [
    may(queue, "consume") && queue.queueId && html`<${RewindButton} queueName=${queueName} timeMillis=${timeMillis} />`,
    may(queue, "change") &&
      queue.durable === 1 &&
      opener(paused ? "Resume" : "Pause", () => (paused ? askToResume : askToPause)(queue)),
    may(queue, "consume") && opener("Purge", () => askToPurge(queue), "danger"),
    may(queue, "delete") && opener("Delete", () => askToDelete(queue), "danger"),
    may(queue, "send") && [
      opener("Import", () => askToImport(queueName)),
      opener("Send", () => askToSend(queue), "primary"),
    ],
  ];
}
