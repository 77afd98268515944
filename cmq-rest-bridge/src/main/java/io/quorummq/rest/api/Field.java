/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A query parameter or JSON member of the REST API, and the parameter or response member of the action that it stands
 * for.
 *
 * @param members the members of an object, or of the objects in a list
 * @param choices the action's value for each allowed value, if they differ
 */
record Field(
        String name,
        String actionName,
        Type type,
        Presence presence,
        List<Field> members,
        Map<String, String> choices) {

    /** The JSON types. */
    enum Type {
        TEXT("a string"),
        INTEGER("a whole number"),
        NUMBER("a number"),
        FLAG("true or false"),
        TEXTS("an array of strings"),
        OBJECT("an object"),
        OBJECTS("an array of objects"),

        /** An object whose member names the client chooses. */
        FREE_OBJECT("an object");

        private final String description;

        Type(String description) {
            this.description = description;
        }

        String description() {
            return description;
        }
    }

    enum Presence {
        OPTIONAL,

        /** Optional, and an empty list counts as absent. Other lists must have an element. */
        MAY_BE_EMPTY,

        /** A request must have the field, and a response always has it. */
        REQUIRED,

        /** Optional, and null removes the attribute. */
        REMOVABLE
    }

    static Field text(String name) {
        return of(name, Type.TEXT, List.of());
    }

    static Field integer(String name) {
        return of(name, Type.INTEGER, List.of());
    }

    static Field number(String name) {
        return of(name, Type.NUMBER, List.of());
    }

    static Field flag(String name) {
        return of(name, Type.FLAG, List.of());
    }

    static Field texts(String name) {
        return of(name, Type.TEXTS, List.of());
    }

    static Field freeObject(String name) {
        return of(name, Type.FREE_OBJECT, List.of());
    }

    static Field object(String name, Schema members) {
        return of(name, Type.OBJECT, members.fields());
    }

    static Field objects(String name, Schema members) {
        return of(name, Type.OBJECTS, members.fields());
    }

    static Field choice(String name, Map<String, String> choices) {
        return new Field(name, name, Type.TEXT, Presence.OPTIONAL, List.of(), new TreeMap<>(choices));
    }

    private static Field of(String name, Type type, List<Field> members) {
        return new Field(name, name, type, Presence.OPTIONAL, members, Map.of());
    }

    /** Returns this field for an action that has another name for it. */
    Field as(String nameInAction) {
        return new Field(name, nameInAction, type, presence, members, choices);
    }

    Field required() {
        return new Field(name, actionName, type, Presence.REQUIRED, members, choices);
    }

    Field mayBeEmpty() {
        return new Field(name, actionName, type, Presence.MAY_BE_EMPTY, members, choices);
    }

    Field removable() {
        return new Field(name, actionName, type, Presence.REMOVABLE, members, choices);
    }
}
