/* SPDX-License-Identifier: Apache-2.0 */
/** The CMQ actions on topics, including publishing, with one class per action. */
@NullMarked
package io.quorummq.rest.action.topic;

import org.jspecify.annotations.NullMarked;
