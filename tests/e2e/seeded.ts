// Numbers for the sweeps. The seed is fixed, so that a run can be repeated; RAFTARIUM_SWEEP_SEED chooses other cases.
export const SEED = Number(process.env.RAFTARIUM_SWEEP_SEED ?? 41);

/** Returns a generator of numbers from `least` to below `most`. Each `stream` gives other numbers. */
export function seeded(stream: number): (least?: number, most?: number) => number {
  let state = SEED * 7919 + stream * 104_729;
  return (least = 0, most = 1) => {
    state = (state + 0x9e3779b9) | 0;
    let bits = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
    return least + (((bits ^ (bits >>> 15)) >>> 0) / 2 ** 32) * (most - least);
  };
}
