/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { count, time } from "../format.js";
import { html } from "../lib/preact.js";
import { openDialog } from "../parts/dialog.js";
import { Field } from "../parts/form.js";
import { askToSend } from "../parts/send.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";

function askToPurge({ queueName, messages }) {
  openDialog({
    title: `Purge ${queueName}`,
    submit: "Purge",
    danger: true,
    body: html`<p>This permanently deletes all messages in the queue (currently ${count(messages, "message")}). The queue itself is kept.</p>`,
    perform: () => call("PurgeQueue", { queueName }).then(({ msgCount }) => `Purged ${count(msgCount, "message")}.`),
  });
}

function askToDelete({ queueName, messages }) {
  openDialog({
    title: `Delete ${queueName}`,
    submit: "Delete",
    danger: true,
    body: html`<p>This permanently deletes the queue and its ${count(messages, "message")}.</p>`,
    perform: async () => {
      await call("RemoveQueue", { queueName });
      location.assign(link("queues"));
      return `Deleted ${queueName}.`;
    },
  });
}

function askToPause({ queueName }) {
  openDialog({
    title: `Pause ${queueName}`,
    submit: "Pause",
    body: html`<p>No consumer will receive further messages until the queue is resumed. Producers can still send, and messages still expire.</p>`,
    perform: () => call("PauseQueue", { queueName }).then(() => `Paused ${queueName}.`),
  });
}

function askToResume({ queueName, visible }) {
  openDialog({
    title: `Resume ${queueName}`,
    submit: "Resume",
    body: html`<p>Consumers will receive messages again. The queue has ${count(visible, "visible message")}.</p>`,
    perform: () => call("ResumeQueue", { queueName }).then(() => `Resumed ${queueName}.`),
  });
}

function PauseButton({ queue }) {
  return queue.paused
    ? html`<button onClick=${() => askToResume(queue)}>Resume…</button>`
    : html`<button onClick=${() => askToPause(queue)}>Pause…</button>`;
}

async function previewRewind(queueName, since) {
  const rewind = { queueName, startConsumeTime: Math.floor(new Date(since) / 1000) };
  const { msgCount, consumers } = await call("RewindQueue", { ...rewind, dryRun: 1 });
  openDialog({
    title: `Rewind ${queueName} to ${time(rewind.startConsumeTime * 1000)}`,
    submit: "Rewind",
    body: html`<p>${count(msgCount, "message")} will be redelivered. The queue has ${count(consumers, "consumer")}.</p>`,
    perform: () => call("RewindQueue", rewind).then(() => `Rewound ${queueName}.`),
  });
}

/** Shown only for queues that retain consumed messages. */
function RewindButton({ queueName, timeMillis }) {
  const { data } = useQuery("GetQueueAttributes", { queueName }, { live: false });
  const ago = (seconds) => time(timeMillis - seconds * 1000);
  const ask = () =>
    openDialog({
      title: `Rewind ${queueName}`,
      submit: "Preview",
      body: html`<${Field} label="Redeliver messages sent since" name="since" type="datetime-local" step="1" required
        initial=${ago(Math.min(600, data.rewindSeconds / 2))} hint="Earliest possible time: ${ago(data.rewindSeconds)}." />`,
      perform: ({ since }) => previewRewind(queueName, since),
    });
  return data?.rewindSeconds > 0 && html`<button onClick=${ask}>Rewind…</button>`;
}

export function QueueButtons({ queue, timeMillis }) {
  return html`
    ${queue.queueId && html`<${RewindButton} queueName=${queue.queueName} timeMillis=${timeMillis} />`}
    ${queue.durable === 1 && html`<${PauseButton} queue=${queue} />`}
    <button class="danger" onClick=${() => askToPurge(queue)}>Purge…</button>
    <button class="danger" onClick=${() => askToDelete(queue)}>Delete…</button>
    <button class="primary" onClick=${() => askToSend(queue)}>Send…</button>`;
}
