/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

/**
 * The special characters of addresses, which {@code <wildcard-addresses>} in {@code broker.xml} can change.
 *
 * @param delimiter separates the words of an address
 * @param singleWord the wildcard for one word
 * @param anyWords the wildcard for any number of words
 */
public record AddressSyntax(char delimiter, char singleWord, char anyWords) {
    /** The syntax of a broker without {@code <wildcard-addresses>}. */
    public static final AddressSyntax DEFAULT = new AddressSyntax('.', '*', '#');
}
