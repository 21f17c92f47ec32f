import { InputError } from '../../common/input-error';

/** The test asked for something that may exist later. In the condition of a wait, that means false. */
export class NotYetError extends InputError {}
