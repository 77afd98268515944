/* SPDX-License-Identifier: Apache-2.0 */
/** Commands for topics and subscriptions. */
@NullMarked
package io.quorummq.cli.topic;

import org.jspecify.annotations.NullMarked;
