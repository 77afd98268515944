/* SPDX-License-Identifier: Apache-2.0 */
/** Translates the JSON protocol of Amazon SQS to calls of the queue services. It has no queue logic of its own. */
@NullMarked
package io.quorummq.sqs;

import org.jspecify.annotations.NullMarked;
