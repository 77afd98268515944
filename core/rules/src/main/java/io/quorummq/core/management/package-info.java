/* SPDX-License-Identifier: Apache-2.0 */
/** The interfaces with which operators inspect and manage all queues, including those that CMQ actions cannot see. */
@NullMarked
package io.quorummq.core.management;

import org.jspecify.annotations.NullMarked;
