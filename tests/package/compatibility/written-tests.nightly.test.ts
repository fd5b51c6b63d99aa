import { testWrittenFolders } from './written-tests.suite.js';

testWrittenFolders('others');
