/* SPDX-License-Identifier: Apache-2.0 */

// ConsoleFiles serves this library.

export default function htm(this: unknown, strings: TemplateStringsArray, ...values: unknown[]): Markup;
