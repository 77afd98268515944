/* SPDX-License-Identifier: Apache-2.0 */
/** The CMQ actions on subscriptions, with one class per action. */
@NullMarked
package io.quorummq.rest.action.subscription;

import org.jspecify.annotations.NullMarked;
