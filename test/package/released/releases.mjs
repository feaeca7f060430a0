/**
 * The commit from which each folder here was recorded, oldest first. Three releases had the number 0.1.0, so their folders
 * are numbered. A folder with `-pre` was recorded before the final commit of its version.
 */
export const COMMITS = {
  '0.1.0-1': '365a8b7',
  '0.1.0-2': '11b265f',
  '0.1.0-3': 'bd0756a',
  '1.0.0': '910d92a',
  '1.1.0': '1e8bc8e',
  '1.2.0': 'b16acf6',
  '1.3.0': 'baacdfc',
  '1.4.0': '507b058',
  '1.5.0': '98e86ce',
  '1.6.0': '9eb33f8',
  '1.7.0': '9c77ebf',
  '1.8.0': '8be322d',
  '1.9.0': '966fe96',
  '1.10.0': '155b5f3',
  '1.11.0': '46e806b',
  '1.12.0': '7500b523',
  '2.0.0': '619d2a16',
  '3.0.0-pre1': '825ea8f9',
  '3.0.0': '0a9e814a',
  '3.1.0': '45c8cfa7',
};
