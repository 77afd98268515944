/* SPDX-License-Identifier: Apache-2.0 */
/** The CMQ actions on messages, with one class per action. */
@NullMarked
package io.quorummq.rest.action.message;

import org.jspecify.annotations.NullMarked;
