/** The ids of the `x509` scheme, which are certificate subjects (`X509AuthenticationProvider`). */

import type { Id } from '../wire/dataRecords.ts';

/** The ids granted to a client with a trusted certificate. The super user passes every check. */
export function x509Ids(subject: string, superUser: string | null): readonly Id[] {
  const own: Id = { scheme: 'x509', id: subject };
  return subject === superUser ? [{ scheme: 'super', id: subject }, own] : [own];
}

/** The attribute types that Java's `X500Principal` knows, or an OID. */
const TYPE =
  /^(CN|C|L|ST?|OU?|T|IP|STREET|DC|DNQ(UALIFIER)?|SURNAME|GIVENNAME|INITIALS|GENERATION|EMAIL(ADDRESS)?|UID|SERIALNUMBER|(OID\.)?[0-2]\.\d[\d.]*)$/i;
/** Hexadecimal DER, a quoted string, or a plain string. */
const VALUE = /^(#[0-9a-f]+|"[^"]*"|(?!#)[^"\\<>]*)$/i;

/** Whether `name` has the syntax of a distinguished name, such as `CN=alice,O=Example`. */
export function isDistinguishedName(name: string): boolean {
  if (name === '') return true;
  // Escaped and quoted characters are masked, so that every separator that remains is a real one.
  const masked = name.replace(/\\([,=+<>#;"\\ \n]|[0-9a-f]{2})/gi, '_').replace(/"[^"]*"/g, '""');
  return masked.split(/[,;+]/).every((attribute) => {
    const equals = attribute.indexOf('=');
    return (
      equals > 0 &&
      TYPE.test(attribute.slice(0, equals).trim()) &&
      VALUE.test(attribute.slice(equals + 1).trim())
    );
  });
}
