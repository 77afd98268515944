/* SPDX-License-Identifier: Apache-2.0 */
/** Value types for messages: names, IDs, receipt handles, and sent and delivered messages. */
@NullMarked
package io.quorummq.core.message;

import org.jspecify.annotations.NullMarked;
