/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";

/** The options for each action. A value is the action's verb, followed by the filter type of a topic. */
const CHOICES = {
  Queue: {
    label: "Limits",
    options: {
      Declare: "No limits: keeps messages until they are consumed",
      Create: "Default limits: deletes messages after 4 days, up to 64 KiB each",
    },
  },
  Topic: {
    label: "Filter and size limit",
    options: {
      Declare: "Filter by tags, messages up to 1 MiB",
      "Create 1": "Filter by tags, messages up to 64 KiB",
      "Create 2": "Filter by routing keys, messages up to 64 KiB",
    },
  },
};
const HINT =
  "You can change limits later in the Attributes tab. The settings in broker.xml also apply, and can set other defaults.";

/** Opens the dialog that creates a queue or topic. `what` is "Queue" or "Topic", as in the action names. */
export function askToCreate(what) {
  const noun = what.toLowerCase();
  const { label, options } = CHOICES[what];
  openDialog({
    title: `New ${noun}`,
    submit: "Create",
    body: html`
      <${Field} label="Name" name="name" required />
      <${Field} label=${label} name="type" as="select" hint=${HINT}>
        ${Object.entries(options).map(([value, text]) => html`<option value=${value}>${text}</option>`)}
      <//>`,
    perform: async ({ name, type }) => {
      const [verb, filterType] = type.split(" ");
      const { created } = await call(verb + what, { [`${noun}Name`]: name, filterType });
      location.assign(link(noun, { name }));
      return created === 0 ? `${name} already exists.` : `Created ${name}.`;
    },
  });
}
