/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The actions of Tencent Cloud API 3.0, implemented on top of the actions of API 2.0, CMQ's older HTTP API. They
 * receive flattened parameters whose names begin with a lowercase letter.
 */
@NullMarked
package io.quorummq.rest.action.v3;

import org.jspecify.annotations.NullMarked;
