/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";

const page = document.documentElement;
page.style.colorScheme = localStorage.getItem("theme") ?? "";

/** Toggles the theme. If the new theme matches the system preference, the page follows the system again. */
function toggle() {
  const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  const next = (page.style.colorScheme || system) === "dark" ? "light" : "dark";
  page.style.colorScheme = next === system ? "" : next;
  localStorage.setItem("theme", page.style.colorScheme);
  dispatchEvent(new Event("themechange"));
}

export function ThemeSwitch() {
  return html`<button onClick=${toggle} aria-label="Toggle theme" title="Toggle theme">◐</button>`;
}
