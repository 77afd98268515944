/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html, useLayoutEffect, useRef, useState } from "../lib/preact.js";
import uPlot from "../lib/uplot.js";
import { useWindowEvent } from "../route.js";
import { Card } from "./blocks.js";

const HEIGHT = 170;
const SECONDS_MIN = 20;
const TONES = ["accent", "good", "warn"];
const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 2 });
const clock = (/** @type {number} */ seconds) => new Date(seconds * 1000).toLocaleTimeString("sv");

/**
 * @param {HTMLElement} element
 * @param {string[]} lines
 * @param {(index: number | null) => void} onPoint
 * @returns {ConstructorParameters<typeof uPlot>[0]}
 */
function options(element, lines, onPoint) {
  // A canvas cannot use CSS variables, so read the theme colors from the legend markers and the element itself.
  const markers = /** @type {Element} */ (element.nextElementSibling).children;
  const colour = (/** @type {number} */ n) => getComputedStyle(markers[n], "::before").backgroundColor;
  const axis = {
    stroke: () => getComputedStyle(element).color,
    ticks: { show: false },
    grid: { stroke: "#8882", width: 1 },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false } },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx)] },
    scales: {
      x: { range: ({ data: [times] }) => [Math.min(times[0], times[times.length - 1] - SECONDS_MIN), times.at(-1)] },
      y: { range: (_plot, _min, max) => [0, Math.max(4, max * 1.15)] },
    },
    axes: [
      { ...axis, size: 26, space: 90, values: (_plot, ticks) => ticks.map(clock) },
      { ...axis, size: 44, values: (_plot, ticks) => ticks.map(COMPACT.format) },
    ],
    series: [
      {},
      ...lines.map((_line, n) => ({
        width: 2,
        points: { show: false },
        stroke: () => colour(n),
        fill: () => colour(n).replace(")", ", 0.08)"),
      })),
    ],
  };
}

/**
 * A time-series chart of up to three lines. `lines` maps each name to a function of the current and the previous
 * sample.
 * @template {Sample} T
 * @param {{ title: string, history: T[], lines: Record<string, (now: T, before?: T) => number | null> }} props
 */
export function Chart({ title, history, lines }) {
  const element = /** @type {{ current: HTMLElement }} */ (useRef());
  const plot = /** @type {{ current: uPlot }} */ (useRef());
  const [pointedAt, point] = useState(/** @type {number | null} */ (null));
  const names = Object.keys(lines);
  const values = names.map((name) => history.map((sample, n) => lines[name](sample, history[n - 1])));
  const data = [history.map((sample) => sample.timeMillis / 1000), ...values];
  useLayoutEffect(() => {
    plot.current = new uPlot(options(element.current, names, point), data, element.current);
    const sizes = new ResizeObserver(([{ contentRect }]) =>
      plot.current.setSize({ width: contentRect.width, height: HEIGHT }),
    );
    sizes.observe(element.current);
    return () => {
      sizes.disconnect();
      plot.current.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current.setData(data), [history]);
  useWindowEvent("themechange", () => plot.current.redraw());
  /** @type {(name: string, n: number) => View} */
  const entry = (name, n) =>
    html`<span class="mark ${TONES[n]}">${name} <b>${number(values[n].at(pointedAt ?? -1))}</b></span>`;
  const first = history[0].timeMillis;
  return html`
    <${Card} title=${title}>
      <div class="muted" ref=${element} aria-hidden="true"></div>
      <div class="row">
        ${names.map(entry)}
        <span class="muted">since <time datetime=${new Date(first).toISOString()}>${clock(first / 1000)}</time></span>
      </div>
    <//>`;
}
