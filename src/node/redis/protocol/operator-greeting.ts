/** The first command of an operator's tool, which a server admits even at its client limit. */
export const OPERATOR_GREETING: readonly string[] = ['PING', 'ringsim-operator'];
