"""merge.py BROKER_XML PLUGIN: merges the elements on standard input into a broker.xml, where the manual says they belong."""
import sys
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

CORE = "urn:activemq:core"
LISTS = {"acceptor": "acceptors", "address": "addresses", "address-setting": "address-settings", "broker-plugin": "broker-plugins"}


def identity(element: Element) -> list[str | None]:
    return [element.tag, *(element.get(name) for name in ("name", "key", "match", "class-name"))]


def merge(parent: Element, element: Element) -> None:
    existing = next((child for child in parent if identity(child) == identity(element)), None)
    if existing is None:
        parent.append(element)
    else:
        existing.text = element.text
        existing.attrib.update(element.attrib)
        for child in element:
            merge(existing, child)


def parent_of(element: Element, core: Element, plugin: str) -> Element:
    tag = element.tag.removeprefix(f"{{{CORE}}}")
    if tag == "property":
        [parent] = (one for one in core.iter() if one.get("class-name", "").endswith("." + plugin))
    else:
        [parent] = core.iterfind(f"{{{CORE}}}{LISTS[tag]}") if tag in LISTS else [core]
    return parent


def main(file: str, plugin: str) -> None:
    tree = ElementTree.parse(file)
    [core] = tree.getroot()
    for element in ElementTree.fromstring(f'<all xmlns="{CORE}">{sys.stdin.read()}</all>'):
        merge(parent_of(element, core, plugin), element)
    ElementTree.register_namespace("", CORE)
    ElementTree.register_namespace("activemq", "urn:activemq")
    tree.write(file, encoding="UTF-8", xml_declaration=True)


main(*sys.argv[1:])
