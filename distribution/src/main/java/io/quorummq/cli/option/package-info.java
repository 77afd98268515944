/* SPDX-License-Identifier: Apache-2.0 */
/** Options and argument converters that several commands share. */
@NullMarked
package io.quorummq.cli.option;

import org.jspecify.annotations.NullMarked;
