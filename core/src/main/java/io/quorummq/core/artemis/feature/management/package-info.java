/* SPDX-License-Identifier: Apache-2.0 */
/** Management operations on queues with arbitrary names: listing them, and browsing and moving their messages. */
@NullMarked
package io.quorummq.core.artemis.feature.management;

import org.jspecify.annotations.NullMarked;
