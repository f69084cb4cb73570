// Declares `random()`. Its seed is fixed, so that every benchmark run visits the same positions.
let seed = 12345;
const random = () => (seed = (seed * 1103515245 + 12345) % 2147483648) / 2147483648;
