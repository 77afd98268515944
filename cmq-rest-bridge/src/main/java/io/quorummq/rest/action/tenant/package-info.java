/* SPDX-License-Identifier: Apache-2.0 */
/** The actions on tenants, which CMQ does not have. */
@NullMarked
package io.quorummq.rest.action.tenant;

import org.jspecify.annotations.NullMarked;
