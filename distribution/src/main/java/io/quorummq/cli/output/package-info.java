/* SPDX-License-Identifier: Apache-2.0 */
/** Terminal output: tables, JSON, prompts and error messages. */
@NullMarked
package io.quorummq.cli.output;

import org.jspecify.annotations.NullMarked;
