/** See `scripts/vite/sandboxWorker.ts`. */
declare module 'virtual:sandbox-worker' {
  const script: string;
  export default script;
}
