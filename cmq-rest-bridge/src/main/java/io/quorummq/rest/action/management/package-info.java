/* SPDX-License-Identifier: Apache-2.0 */
/** The actions for operators, which CMQ does not have: on queues of every name. */
@NullMarked
package io.quorummq.rest.action.management;

import org.jspecify.annotations.NullMarked;
