/*
 * Checks a register with three writes of distinct values. It keeps the orders of the writes that
 * agree with the history so far. Bits 0 to 5 stand for 123, 132, 213, 231, 312 and 321.
 */

#define ALL_ORDERS 63
byte orders = ALL_ORDERS;
/* The sets of writes that have begun, and that have been acknowledged or read. */
byte begun = BIT(0), finished = BIT(0);

/* Element 4a + b has the orders in which value a is not after value b. */
hidden byte notAfter[16] = {
  63, 63, 63, 63,
  0, 63, 19, 7,
  0, 44, 63, 13,
  0, 56, 50, 63 };
/* Element a has the orders in which write 3 directly follows value a. */
hidden byte replaces[4] = { 48, 6, 9, 0 };

#define ALLOW(allowed) orders = orders & (allowed); assert(orders != 0)
#define IF_IN(writes, a, b) ((writes & BIT(a)) -> notAfter[4 * a + b] : ALL_ORDERS)
/* The orders in which none of a set of writes is after a value. */
#define UP_TO(writes, b) (IF_IN(writes, 1, b) & IF_IN(writes, 2, b) & IF_IN(writes, 3, b))

inline writeBegins(number) {
  ALLOW(((begun & BIT(number)) -> ALL_ORDERS : UP_TO(finished, number)));
  begun = begun | BIT(number)
}

inline writeEnds(number) {
  finished = finished | BIT(number)
}

inline readEnds(finishedAtStart, returned) {
  ALLOW(UP_TO(finishedAtStart, returned));
  writeEnds(returned)
}
