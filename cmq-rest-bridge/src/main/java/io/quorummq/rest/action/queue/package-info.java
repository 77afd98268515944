/* SPDX-License-Identifier: Apache-2.0 */
/** The CMQ actions on queues, with one class per action. */
@NullMarked
package io.quorummq.rest.action.queue;

import org.jspecify.annotations.NullMarked;
