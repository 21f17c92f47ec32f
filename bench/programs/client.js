require('./exchange').client(process.argv[2], Number(process.argv[3]));
