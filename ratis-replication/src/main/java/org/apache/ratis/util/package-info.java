/* SPDX-License-Identifier: Apache-2.0 */
/** Contains a class that shadows the Ratis class of the same name. */
package org.apache.ratis.util;
