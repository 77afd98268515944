/* SPDX-License-Identifier: Apache-2.0 */

// The parts of uPlot that the console uses. ConsoleFiles serves it.

interface Options {
  width: number;
  height: number;
  hooks: { setCursor: ((plot: { cursor: { idx: number | null } }) => void)[] };
  scales: Record<"x" | "y", { range: (plot: { data: number[][] }, min: number, max: number) => unknown[] }>;
  axes: { values: (plot: unknown, ticks: number[]) => string[]; [option: string]: unknown }[];
  [option: string]: unknown;
}

export default class uPlot {
  constructor(options: Options, data: unknown[][], parent: Element);
  setSize(size: { width: number; height: number }): void;
  setData(data: unknown[][]): void;
  redraw(): void;
  destroy(): void;
}
