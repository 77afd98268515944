/* SPDX-License-Identifier: Apache-2.0 */
/** Shows operators the queues of every name, and moves their messages. */
@NullMarked
package io.quorummq.core.artemis.management;

import org.jspecify.annotations.NullMarked;
