/* SPDX-License-Identifier: Apache-2.0 */
/** The types that all CMQ actions share: parameters, caller, response and the registry of actions. */
@NullMarked
package io.quorummq.rest.action;

import org.jspecify.annotations.NullMarked;
