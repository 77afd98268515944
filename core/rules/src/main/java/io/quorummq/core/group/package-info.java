/* SPDX-License-Identifier: Apache-2.0 */
/** The order in which the messages of ordered message groups can be delivered. */
@NullMarked
package io.quorummq.core.group;

import org.jspecify.annotations.NullMarked;
