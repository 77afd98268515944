/* SPDX-License-Identifier: Apache-2.0 */
/** What operators see of queues of every name, and what they do to them. */
@NullMarked
package io.quorummq.core.management;

import org.jspecify.annotations.NullMarked;
