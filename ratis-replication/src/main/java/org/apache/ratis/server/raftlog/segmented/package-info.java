/* SPDX-License-Identifier: Apache-2.0 */
/** Contains a class that replaces the one of Ratis. */
@NullMarked
package org.apache.ratis.server.raftlog.segmented;

import org.jspecify.annotations.NullMarked;
