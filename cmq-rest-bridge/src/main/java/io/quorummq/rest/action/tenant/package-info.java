/* SPDX-License-Identifier: Apache-2.0 */
/** The actions on tenants. They are QuorumMQ extensions to the CMQ API. */
@NullMarked
package io.quorummq.rest.action.tenant;

import org.jspecify.annotations.NullMarked;
