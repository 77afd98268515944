/* SPDX-License-Identifier: Apache-2.0 */

import { nameText } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { answered } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Revision, requireEdits, Switch, settingsOf } from "../parts/form.js";
import { useQuery } from "../query.js";

const FORMATS = ["JSON", "SIMPLIFIED", "CLOUDEVENTS_BINARY", "CLOUDEVENTS_STRUCTURED"];

/** The initial form values of a new subscription, which are the server's defaults. */
const DEFAULTS = {
  endpoint: "",
  notifyStrategy: "EXPONENTIAL_DECAY_RETRY",
  notifyContentFormat: "JSON",
  deadLetterQueueName: "",
  ordered: "0",
  includeMetadata: "1",
};

const isUrl = (/** @type {string} */ endpoint) => endpoint.includes("://");

/** @param {{ initial: Texts, isSigned?: boolean }} props */
function HttpInputs({ initial, isSigned }) {
  const hint = isSigned && "Leave empty to keep the current key, or enter none to stop signing.";
  return html`
    <div class="pairs">
      <${Field} label="Format" name="notifyContentFormat" as="select" initial=${initial.notifyContentFormat}>
        ${FORMATS.map((format) => html`<option value=${format}>${format}</option>`)}
      <//>
      <${Field} label="Retries" name="notifyStrategy" as="select" initial=${initial.notifyStrategy}>
        <option value="EXPONENTIAL_DECAY_RETRY">for a day, with backoff</option>
        <option value="BACKOFF_RETRY">3, after 10 to 20 seconds</option>
      <//>
      <${Switch} label="Strict order" name="ordered" initial=${initial.ordered} />
      <${Switch} label="Include metadata" name="includeMetadata" initial=${initial.includeMetadata} />
    </div>
    <${Field} label="Dead-letter queue" name="deadLetterQueueName" placeholder="from broker.xml"
      initial=${initial.deadLetterQueueName} />
    <${Field} label="Signature key" name="signatureKey" type="password" autocomplete="new-password" hint=${hint} />`;
}

/**
 * The inputs for the endpoint and the filter. Those for HTTP appear when the endpoint is a URL.
 * @param {{ initial: Texts, filter: string[], hasBindingKeys: boolean, isSigned?: boolean }} props
 */
function Inputs({ initial, filter, hasBindingKeys, isSigned }) {
  const [isHttp, setHttp] = useState(isUrl(initial.endpoint));
  const filterHint = hasBindingKeys
    ? "One per line. * matches one word and # any number of words."
    : "One per line. Without tags, the subscription receives every message.";
  return html`
    <${Field} label="Endpoint" name="endpoint" required initial=${initial.endpoint}
      hint="A queue name, or a URL that starts with http:// or https://."
      onInput=${(/** @type {{ target: HTMLInputElement }} */ { target }) => setHttp(isUrl(target.value))} />
    <${Field} label=${hasBindingKeys ? "Binding keys" : "Filter tags"} name=${hasBindingKeys ? "bindingKey" : "filterTag"}
      as="textarea" rows="2" required=${hasBindingKeys} initial=${filter.join("\n")} hint=${filterHint} />
    ${isHttp && html`<${HttpInputs} initial=${initial} isSigned=${isSigned} />`}`;
}

/** @param {Texts} edits */
function parametersOf({ bindingKey, filterTag, ...others }) {
  const [keys, tags] = [bindingKey, filterTag].map((text) => text?.match(/\S([^\r\n]*\S)?/g) ?? []);
  const isCleared = filterTag !== undefined && tags.length === 0;
  return { ...settingsOf(others), bindingKey: keys, filterTag: tags, clearFilterTags: isCleared ? 1 : undefined };
}

/** @param {{ topicName: string }} props */
function NewInputs({ topicName }) {
  return answered(
    useQuery("GetTopicAttributes", { topicName }, { live: false }),
    ({ filterType }) => html`<${Inputs} initial=${DEFAULTS} filter=${[]} hasBindingKeys=${filterType === 2} />`,
  );
}

/** @param {string} topicName */
export function askToSubscribe(topicName) {
  openDialog({
    title: `Subscribe to ${nameText(topicName)}`,
    submit: "Subscribe",
    body: html`<${Field} label="Name" name="subscriptionName" required /><${NewInputs} topicName=${topicName} />`,
    perform: async ({ call, edits }) => {
      const protocol = isUrl(edits.endpoint ?? "") ? "http" : "queue";
      await call("Subscribe", { topicName, protocol, ...parametersOf(edits) });
      return `Created subscription ${edits.subscriptionName}.`;
    },
  });
}

/**
 * Reads a listed subscription again.
 * @param {SubscriptionRow} listed
 */
export function useCurrent({ topicName, subscriptionName }, live = false) {
  const query = useQuery("DescribeSubscriptions", { topicName, searchWord: subscriptionName, limit: 1000 }, { live });
  return { query, row: query.data?.subscriptionList.find((one) => one.subscriptionName === subscriptionName) };
}

/**
 * After a conflict, the inputs follow the subscription's new settings.
 * @param {{ listed: SubscriptionRow }} props
 */
function ChangeInputs({ listed }) {
  const row = useCurrent(listed).row ?? listed;
  const initial = Object.fromEntries([...Object.keys(DEFAULTS), "owner"].map((name) => [name, `${row[name] ?? ""}`]));
  return html`
    <${Revision} of=${row} />
    <${Inputs} initial=${initial} filter=${[...row.bindingKey, ...row.filterTag]}
      hasBindingKeys=${row.bindingKey.length > 0} isSigned=${row.signed === 1} />
    <${Field} label="Owner" name="owner" initial=${initial.owner} required=${initial.owner !== ""}
      hint="Messages are delivered while this user may consume the topic." />`;
}

/** @param {SubscriptionRow} subscription */
export function askToChange(subscription) {
  const { topicName, subscriptionName } = subscription;
  openDialog({
    title: `Change ${subscriptionName} of ${nameText(topicName)}`,
    submit: "Save",
    body: html`<${ChangeInputs} listed=${subscription} />`,
    perform: async ({ call, values: { ifRevision }, edits }) => {
      requireEdits(edits);
      await call("SetSubscriptionAttributes", { topicName, subscriptionName, ifRevision, ...parametersOf(edits) });
      return `Saved subscription ${subscriptionName}.`;
    },
  });
}
