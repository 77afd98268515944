/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { count, nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { askToPublish } from "../message/send.js";
import { Tail } from "../message/tail.js";
import { Trace } from "../message/trace.js";
import { answered, Heading, NotFound, opener, tabsOf } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { FirstRevision } from "../parts/form.js";
import { AddressSettings } from "../parts/settings.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";
import { TopicAttributesTab } from "../topic/attributes.js";
import { askToSubscribe } from "../topic/subscribe.js";
import { Subscriptions } from "../topic/subscriptions.js";
import { QueueList } from "./queues.js";

/** @param {{ topic: TopicRow }} props */
function Subscribers({ topic: { topicName, topicId } }) {
  return html`
    ${topicId && html`<${Subscriptions} title="Queue and HTTP subscriptions" filter=${{ topicName }} prefix="subscriptions." />`}
    <${QueueList} title="JMS, AMQP, MQTT and STOMP subscriptions" topicName=${topicName}
      empty="No client has subscribed with these protocols." />`;
}

/**
 * Keeps a dialog from deleting another topic that has taken the name in the meantime.
 * @param {{ topicName: string }} props
 */
function TopicRevision({ topicName }) {
  return html`<${FirstRevision} of=${useQuery("GetTopicAttributes", { topicName }, { live: false })} />`;
}

/** @param {TopicRow} topic */
function askToDelete({ topicName, topicId, subscriptions }) {
  const blocked = html`<p class="notice warn">Delete its ${count(subscriptions, "subscription")} first.</p>`;
  openDialog({
    title: `Delete ${nameText(topicName)}`,
    submit: subscriptions > 0 ? undefined : "Delete",
    danger: true,
    body: html`<p>This permanently deletes the topic.</p>${subscriptions > 0 && blocked}
      ${topicId && html`<${TopicRevision} topicName=${topicName} />`}`,
    isSnapshot: true,
    perform: async ({ call, go, values }) => {
      await call("RemoveTopic", { ...values, topicName });
      go(link("topics"));
      return `Deleted ${nameText(topicName)}.`;
    },
  });
}

/**
 * Only a topic with a `topicId` has attributes, a trace, and queue or HTTP subscriptions.
 * @param {{ topic: TopicRow, parameters: Texts }} props
 */
function Found({ topic, parameters }) {
  const { topicName, topicId } = topic;
  const [tabs, open] = tabsOf("topic", parameters, [
    { id: "subscribers", title: "Subscribers", view: Subscribers },
    may(topic, "browse") && { id: "tail", title: "Tail", view: Tail },
    topicId && { id: "attributes", title: "Attributes", view: TopicAttributesTab },
    { id: "settings", title: "Address settings", view: AddressSettings },
    topicId && may(topic, "trace") && { id: "trace", title: "Trace", view: Trace },
  ]);
  return html`
    <${Heading} title=${topicName} about="topic">
      ${may(topic, "delete") && opener("Delete topic", () => askToDelete(topic), "danger")}
      ${topicId && may(topic, "consume") && opener("Subscribe", () => askToSubscribe(topicName))}
      ${may(topic, "send") && opener("Publish", () => askToPublish(topicName), "primary")}
    <//>
    ${tabs}
    <${open.view} topic=${topic} address=${topicName} parameters=${parameters} />`;
}

/** @param {ScreenProps} props */
export function Topic({ parameters, tenant }) {
  const { name } = parameters;
  // A leader of release 0.5.0 knows only the search.
  const query = useQuery("DescribeTopics", { topicName: name, searchWord: name });
  return answered(query, ({ topicList }) => {
    const topic = topicList.find(({ topicName }) => topicName === name);
    return topic
      ? html`<${Found} topic=${topic} parameters=${parameters} />`
      : html`<${NotFound}>The tenant ${tenant} has no topic ${nameText(name)} that you may see.<//>`;
  });
}
